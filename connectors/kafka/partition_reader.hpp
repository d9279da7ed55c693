// Reads one partition of a topic: takes messages as they come, has a parser read their values where they lie, and gives bad ones to their
// handler. Only for the task of the source.
//
// An offset does not say which log it is in, and librdkafka has topic ids only from 2.3. So the reader remembers its last message by a hash.
// When it is opened, and after every outage, it fetches that message again: another one in its place means that the topic was made again,
// or was truncated and has grown since. So does none in its place, unless the topic is compacted. The same check covers each change between
// the direct path (direct_choice.hpp) and librdkafka.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include <weir/connectors/bad_rows.hpp>
#include <weir/connectors/lost_position.hpp>
#include <weir/connectors/message_codec.hpp>
#include <weir/dataflow/source.hpp>
#include <weir/kafka/client.hpp>
#include <weir/kafka/direct_choice.hpp>
#include <weir/kafka/gathered_values.hpp>

namespace weir {

class FetchedMessage;
class MessageTaker;

namespace kafka {
struct Fetcher;
class PartitionQueue;
struct PartitionView;
}  // namespace kafka

/// Part of a source's state.
struct LastKafkaMessage {
  std::string partition;
  std::int64_t offset = -1;  // negative: there is none
  std::uint64_t hash = 0;
};
WEIR_LAZY_RECORD(LastKafkaMessage, partition, offset, hash);

/// Where reading goes on when its position is lost: what `auto.offset.reset` says.
enum class KafkaReset : std::uint8_t { Fail, Earliest, Latest };

struct PartitionOptions {
  std::string brokers;
  std::optional<std::int64_t> end;    // reading ends before this offset
  std::optional<EventTime> end_time;  // and before the first message that is not older
  BadRowOptions errors;
  bool whole_messages = false;
  bool starts_now = false;  // the position depends on the moment at which the job began, and no checkpoint has it
  KafkaReset reset = KafkaReset::Fail;
  bool may_be_deleted = false;                      // once it is read to its end
  std::shared_ptr<kafka::PartitionView> view;       // owned with the watch
  LastKafkaMessage& last;                           // kept up to date by the reader
  std::set<std::string>& warned;                    // what the task's parsers have warned of, since all would say the same
  std::unique_ptr<RowParser> key_parser = nullptr;  // null: keys are bytes
  bool ends_with_log = false;                       // `end` is where the partition ended when the task began
  std::function<void()> renew_fetcher;              // replaces the task's fetcher
};

class PartitionReader {
 public:
  /// `fetcher` is the task's, which may replace it. That pointer, and what the options refer to, must outlive this.
  PartitionReader(const std::shared_ptr<kafka::Fetcher>& fetcher, std::string name, PartitionOptions options, const SplitPosition& from,
                  std::unique_ptr<RowParser> parser, OperatorContext& context);
  ~PartitionReader();
  PartitionReader(const PartitionReader&) = delete;
  PartitionReader& operator=(const PartitionReader&) = delete;

  /// Adds up to `max_records` records to `records`, those of the batch, which are a container of type `type`. Throws Failure when the
  /// partition cannot be read on.
  ReadResult read(AnyBatch& batch, const ValueType& type, void* records, std::size_t max_records);
  SplitPosition position() const;
  /// In offsets, of which the markers of transactions and compaction take some. As the cluster last told its end.
  SplitLag split_lag() const;

 private:
  enum class Stage : std::uint8_t {
    Fetching,
    OutOfRange,   // the broker has refused the offset, and the watch asks for the partition's bounds
    LastMissing,  // the last message is not there, and the watch asks whether compaction may have taken it
    Resetting,    // the position is lost, and the watch asks where to go on
    Gone,
    Ended,
  };

  bool at_end() const { return stage_ == Stage::Ended || (options_.end && next_ >= *options_.end && !unchecked_); }
  bool bounded() const { return options_.end || options_.end_time; }
  /// Acts on what the watch has seen.
  void heed_watch();
  void take_deletion();
  void fetch_from(std::int64_t offset);
  /// From the last message, if there is one.
  void fetch_again();
  void count(std::size_t messages);
  void await_bounds(Stage stage);
  void judge_bounds();
  /// Throws, or warns if the options say where to go on.
  void lose_position(PositionLoss cause, const std::string& evidence) const;

  ReadResult read_messages(AnyBatch& batch, const ValueType& type, void* records, std::size_t max_records);
  ReadResult wait();
  /// From 2.3 on librdkafka fetches nothing more, without an error, from a topic that was made again. A new client does.
  void renew_stalled_fetcher();
  /// Whether this message or event shows that the offset of the last message has none.
  bool passes_over_last(std::int64_t offset, int event) const;
  /// False when the message is not the one that was read at its offset before.
  bool recognize(const FetchedMessage& message);
  void remember(const FetchedMessage& message);
  bool lies_behind_end(const FetchedMessage& message) const;
  /// False while a codec waits for the message's schema.
  bool can_parse(const FetchedMessage& message);
  void pass_on_warning(RowParser& parser);
  void add(const FetchedMessage& message, const ValueType& type, void* records);
  std::optional<FormatError> read_whole(const FetchedMessage& message, const Row& row, const ValueType& type, void* records);
  std::optional<FormatError> read_key(const FetchedMessage& message, const ValueType& type, void* key) const;
  void take_event(int error, std::int64_t offset, const std::string& text);

  const std::shared_ptr<kafka::Fetcher>& fetcher_;
  const std::string name_;
  const std::int32_t number_;  // of the partition
  PartitionOptions options_;
  OperatorContext& context_;
  std::unique_ptr<RowParser> parser_;
  CodecParser* codec_;      // the parser, if it may have to wait
  CodecParser* key_codec_;  // likewise
  MessageTaker* taker_;     // the parser, if it takes whole messages
  BadRowHandler bad_rows_;
  const bool gathers_ = codec_ == nullptr && taker_ == nullptr && !options_.whole_messages && parser_->content() == RowContent::JsonObjects;
  kafka::GatheredValues gathered_;  // empty between two reads
  Stage stage_ = Stage::Fetching;
  std::int64_t next_;                             // offset; negative: the beginning
  std::int64_t fetched_ = -1;                     // the offset that was last asked for
  std::uint64_t doubts_ = 0;                      // of the watch, that were acted on
  bool unchecked_ = false;                        // nothing is left to read, unless the partition is no longer the one that was read
  bool awaits_last_ = false;                      // it is fetched again, and has not come yet
  bool markers_may_follow_ = false;               // the last message
  std::unique_ptr<kafka::PartitionQueue> queue_;  // while it is fetching
  std::int64_t queue_start_ = -1;
  bool is_direct_ = false;  // the queue
  kafka::DirectRetry direct_retry_;
  std::shared_ptr<MetricCell> library_messages_;  // owned with the operator's metrics; null until there are such messages
  std::optional<std::chrono::steady_clock::time_point> stalled_since_;  // nothing has come, though something should
  Duration stall_patience_{5'000};                                      // doubles, since a fetch may just be slow
};

}  // namespace weir
