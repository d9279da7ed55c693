// Reads one partition of a topic: takes messages as they come, has a parser read their values where they lie, and gives bad ones to their
// handler. Only for the task of the source.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <weir/connectors/bad_rows.hpp>
#include <weir/connectors/message_codec.hpp>
#include <weir/dataflow/source.hpp>
#include <weir/kafka/client.hpp>

struct rd_kafka_message_s;

namespace weir {

struct PartitionOptions {
  std::string topic;
  std::int32_t partition = 0;
  std::optional<std::int64_t> end;  // reading ends before this offset
  BadRowOptions errors;
  bool whole_messages = false;
};

class PartitionReader {
 public:
  /// The client must outlive this.
  PartitionReader(KafkaClient& client, std::string name, PartitionOptions options, const SplitPosition& from,
                  std::unique_ptr<RowParser> parser, OperatorContext& context);
  ~PartitionReader();
  PartitionReader(const PartitionReader&) = delete;
  PartitionReader& operator=(const PartitionReader&) = delete;

  /// Adds up to `max_records` records to `records`, those of the batch, which are a container of type `type`. Throws Failure when the
  /// partition cannot be read on.
  ReadResult read(AnyBatch& batch, const ValueType& type, void* records, std::size_t max_records);
  SplitPosition position() const;

 private:
  struct Queue;

  bool at_end() const { return options_.end && next_ >= *options_.end; }
  bool take_messages();
  bool can_parse(const rd_kafka_message_s& message);
  void add(const rd_kafka_message_s& message, const ValueType& type, void* records);
  std::optional<FormatError> read_whole(const rd_kafka_message_s& message, const Row& row, const ValueType& type, void* records);
  void take_event(const rd_kafka_message_s& event);

  KafkaClient& client_;
  const std::string name_;
  const PartitionOptions options_;
  const std::string source_;
  std::unique_ptr<RowParser> parser_;
  CodecParser* codec_;  // the parser, if it may have to wait
  BadRowHandler bad_rows_;
  std::int64_t next_;                          // offset; negative: the beginning
  std::vector<rd_kafka_message_s*> messages_;  // taken from the queue; owned from next_message_ on
  std::size_t next_message_ = 0;
  std::size_t room_bytes_ = 0;  // read since the client was last told
  Waker waker_;
  std::unique_ptr<Queue> queue_;
};

}  // namespace weir
