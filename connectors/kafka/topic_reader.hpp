// What one task reads of a Kafka topic. All its partitions share a client, and each has a queue of its own, so that one that has to wait for
// others in event time holds up none.
//
// A position is that of the next message: offset + 1 is stored, since 0 means the beginning, whichever offset that is by then. A checkpoint
// keeps positions; the topic's group is neither joined nor told.
//
// A thread of its own looks for new partitions, which begin at their first message, and tells people when the cluster cannot be reached, and
// when it can be again. Reading waits meanwhile and loses nothing.
#pragma once

#include <atomic>
#include <condition_variable>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include <weir/connectors/bad_rows.hpp>
#include <weir/connectors/format.hpp>
#include <weir/connectors/server_wait.hpp>
#include <weir/dataflow/log_splits.hpp>
#include <weir/kafka/client.hpp>

namespace weir {

/// Where a job begins to read a topic; one that continues from a checkpoint or savepoint goes on from there.
class KafkaStart {
 public:
  enum class Kind : std::uint8_t { Beginning, End, Committed, Time };

  static KafkaStart beginning() { return {Kind::Beginning, {}}; }
  /// With what is written from now on.
  static KafkaStart end() { return {Kind::End, {}}; }
  /// Where the group has got to by what was committed for it; at the beginning of partitions without any such offset.
  static KafkaStart committed() { return {Kind::Committed, {}}; }
  /// With the first message of each partition that is not older.
  static KafkaStart at(EventTime time) { return {Kind::Time, time}; }

  Kind kind() const { return kind_; }
  EventTime time() const { return time_; }

 private:
  KafkaStart(Kind kind, EventTime time) : kind_(kind), time_(time) {}

  Kind kind_;
  EventTime time_;
};

/// Where a job ends to read a topic. Now: with what is there when it begins, or when it begins anew after a failure.
enum class KafkaEnd : std::uint8_t { Never, Now };

struct KafkaReading {
  KafkaCluster cluster;
  std::string topic;
  std::string group;
  KafkaStart start = KafkaStart::beginning();
  KafkaEnd end = KafkaEnd::Never;
  Duration look_every{10'000};
  BadRowOptions errors;
  bool whole_messages = false;  // records are KafkaMessages
};

class PartitionReader;

class TopicReader : public LogSplits {
 public:
  explicit TopicReader(KafkaReading reading);
  ~TopicReader() override;
  TopicReader(const TopicReader&) = delete;
  TopicReader& operator=(const TopicReader&) = delete;

  void begin(OperatorContext& context, std::vector<std::string> known) override;
  std::uint64_t number_of(const std::string& split) const override;
  SplitPosition start_of(const std::string& split) const override;

  /// "bids/0", "bids/1", …
  std::vector<std::string> find_partitions() const;
  std::unique_ptr<PartitionReader> open_partition(const std::string& split, const SplitPosition& from, std::unique_ptr<RowParser> parser,
                                                  OperatorContext& context);
  const KafkaReading& reading() const { return reading_; }

 private:
  using Offsets = std::map<std::int32_t, std::int64_t>;

  std::string split_name(std::int32_t partition) const;
  std::int32_t ask_partitions(bool continued);
  Offsets start_offsets(std::int32_t partitions) const;
  Offsets offsets_at(std::int32_t partitions, std::int64_t time) const;
  Offsets committed_offsets(std::int32_t partitions) const;
  void watch(ServerWait wait);

  const KafkaReading reading_;
  std::unique_ptr<KafkaClient> client_;
  Offsets starts_;  // of partitions that the job did not begin at their beginning
  Offsets ends_;    // where reading ends, if it does
  std::atomic<std::int32_t> partitions_{0};

  std::mutex mutex_;
  std::condition_variable stop_;
  bool stopping_ = false;
  std::thread watch_;
};

}  // namespace weir
