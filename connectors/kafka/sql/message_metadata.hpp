// The METADATA columns that a message has beside those of its format. One thread.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <weir/kafka/message_taker.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::rows {

/// In the order of message_metadata(); the first kWrittenMetadata can be written.
enum class MessageMetadata : std::uint8_t { Topic, Headers, Timestamp, Partition, Offset, TimestampType };
inline constexpr std::size_t kWrittenMetadata = 3;

std::vector<MetadataKey> message_metadata();

/// Collects one of them for the rows of a partition.
class MetadataColumn {
 public:
  MetadataColumn(MessageMetadata which, const std::string& partition);

  void add(const FetchedMessage& message);
  VectorPtr take();

 private:
  void add_headers(const FetchedMessage& message);

  MessageMetadata which_;
  Text topic_;
  std::int32_t partition_;
  Vector values_;
};

}  // namespace weir::rows
