// Kafka as a transport (message_source.hpp): what one task reads of its topics. All its partitions share a client that fetches; a second one asks (topic_watch.hpp) and commits
// (group_offsets.hpp).
//
// A position is that of the next message: offset + 1 is stored, since 0 means the beginning, whichever offset that is by then. A checkpoint
// keeps positions, and of each partition the last message (partition_reader.hpp). With a pattern it also keeps which partitions were read to
// their end, since those may be deleted. No group is joined.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include <weir/dataflow/checkpoint_listener.hpp>
#include <weir/dataflow/log_splits.hpp>
#include <weir/dataflow/pending_snapshots.hpp>
#include <weir/dataflow/split_control.hpp>
#include <weir/dataflow/uploaded_checkpoints.hpp>
#include <weir/kafka/partition_reader.hpp>
#include <weir/kafka/topic_choice.hpp>

namespace weir {

namespace kafka {
class GroupOffsets;
class TopicWatch;
}  // namespace kafka

class TopicReader : public LogSplits, public CheckpointListener, public PositionState, public RetainedInput {
 public:
  static constexpr std::size_t kConcurrentSplits = 1 << 20;  // all partitions

  explicit TopicReader(KafkaReading reading);
  ~TopicReader() override;
  TopicReader(const TopicReader&) = delete;
  TopicReader& operator=(const TopicReader&) = delete;

  void check_server(const StartCheck& check) const;
  void begin(OperatorContext& context, std::vector<std::string> known) override;
  std::uint64_t number_of(const std::string& split) const override { return choice_.turn_of(split); }
  SplitPosition start_of(const std::string& split) const override;
  bool goes_on(const std::string& split) const override;
  bool can_discover() const override;
  void store_with(const SplitPositions& positions) override;
  void on_snapshot(CheckpointId checkpoint, const SplitPositions& positions) override;
  void on_complete(CheckpointId checkpoint) override;

  /// "bids/0", "bids/1", …
  std::vector<std::string> splits();
  /// Short, since splits() only asks the watch what it has found.
  std::optional<Duration> discovery_interval() const;
  static messaging::Origin origin_of(const std::string& split) { return {split, kafka::topic_of(split), kafka::number_in(split)}; }
  std::unique_ptr<PartitionReader> open_split(const std::string& split, const SplitPosition& from,
                                              std::unique_ptr<messaging::Decoder> decoder, OperatorContext& context);
  /// The names of earlier releases.
  std::vector<std::string> find_partitions() { return splits(); }
  auto open_partition(auto&&... arguments) { return open_split(std::forward<decltype(arguments)>(arguments)...); }
  const KafkaReading& reading() const { return reading_; }

 private:
  void take_known(OperatorContext& context, const std::vector<std::string>& known);
  /// An error: the cluster is away, and the job can wait.
  Result<kafka::PartitionNames> ask_partitions();
  /// Makes a new fetcher unless the task's share of these partitions keeps within `prefetch_bytes` by the present one.
  void fit_fetcher(const kafka::PartitionNames& partitions);
  void make_fetcher(std::size_t share_bytes);
  KafkaOffsets start_offsets(const kafka::PartitionNames& partitions);
  KafkaOffsets committed_starts(const kafka::PartitionNames& partitions);
  KafkaOffsets end_offsets(const kafka::PartitionNames& partitions);
  KafkaOffsets high_watermarks(const kafka::PartitionNames& partitions);
  KafkaOffsets committed_ends(const kafka::PartitionNames& partitions);
  /// Whether the split ends where its partition ended when the task began.
  bool ends_with_log(const std::string& split) const;
  std::optional<std::int64_t> end_of(const std::string& split) const;
  std::shared_ptr<kafka::PartitionView> watch(const std::string& split, std::int64_t next);
  void warn_if_time_has_ended(OperatorContext& context) const;

  KafkaReading reading_;
  const kafka::TopicChoice choice_;
  const KafkaReset reset_;
  bool continued_ = false;                        // from a checkpoint or savepoint
  bool first_attempt_ = false;                    // of this job, which may continue another one's savepoint
  kafka::PartitionNames at_start_;                // that a checkpoint had, or that a new job found
  mutable kafka::PartitionNames at_start_ended_;  // those that the task has asked goes_on() about
  std::size_t discovered_ = 0;                    // partitions
  const OperatorContext* context_ = nullptr;
  KafkaOffsets starts_;
  KafkaOffsets ends_;  // where reading ends, if it does
  std::set<std::string> warned_;
  std::map<std::string, LastKafkaMessage> last_messages_;
  std::vector<LastKafkaMessage>* stored_ = nullptr;
  kafka::PartitionNames read_to_end_;  // as the restored checkpoint has them
  std::vector<std::string>* stored_read_to_end_ = nullptr;
  PendingSnapshots<KafkaOffsets> uncommitted_;

  std::unique_ptr<KafkaClient> asker_;
  std::shared_ptr<kafka::Fetcher> fetcher_;  // owned with the watch and the partitions' queues
  std::unique_ptr<kafka::TopicWatch> watch_;
  std::unique_ptr<kafka::GroupOffsets> group_;  // null unless offsets are committed
};

}  // namespace weir
