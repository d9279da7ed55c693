// The METADATA columns that come from a message itself, and not from its format.
#pragma once

#include <weir/connectors/raw_message.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::rows {

enum class MessageField : std::uint8_t {
  Topic,  // or channel, or routing key
  Headers,
  Timestamp,
  TimestampType,
  Partition,
  Offset,
  OffsetAndSequence,  // "1042-0"
  OffsetAsTime,       // where offsets are milliseconds since 1970
};

/// A connector's name for a field.
struct MessageMetadata {
  std::string key;
  MessageField field;
  bool is_stable = false;  // see MetadataKey
};

DataType metadata_type(MessageField field);

/// Collects one field for the rows of a split. One thread.
class MetadataColumn {
 public:
  MetadataColumn(MessageField field, const messaging::Origin& origin)
      : field_(field), topic_(origin.topic), partition_(origin.partition), values_(metadata_type(field)) {}

  void add(const messaging::Message& message);
  VectorPtr take();

 private:
  void add_headers(const messaging::Message& message);

  MessageField field_;
  Text topic_;
  std::int32_t partition_;
  Vector values_;
};

}  // namespace weir::rows
