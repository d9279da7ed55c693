// The source of all queue connectors. A queue is one split, so one task reads it, in order. A message is one record, and a bad one is
// treated like a bad row of a file: "bids:1042:7: …" is byte 7 of the message at that place, or of the 1042nd where there are no places.
// What a connector supplies: queue_input.hpp.
#pragma once

#include <weir/connectors/message_source.hpp>
#include <weir/connectors/untyped_reader.hpp>
#include <weir/dataflow/checkpoint_listener.hpp>
#include <weir/dataflow/log_splits.hpp>
#include <weir/dataflow/optional_acknowledgements.hpp>
#include <weir/dataflow/pending_snapshots.hpp>
#include <weir/graph/job_graph.hpp>
#include <weir/queues/queue_input.hpp>
#include <weir/queues/topic_message.hpp>

namespace weir {

enum class Acknowledging : std::uint8_t { No, AfterCheckpoints, OnReceipt };

/// For the graph node of a source.
constexpr Acknowledges acknowledges_of(Acknowledging when) {
  return when == Acknowledging::AfterCheckpoints ? Acknowledges::Always : Acknowledges::Never;
}

struct QueueReading {
  std::string queue;  // for messages and checkpoints
  ConnectQueueInput connect;
  QueueRecord record;  // only for a QueueSource
  BadRowOptions errors;
  Acknowledging acknowledging = Acknowledging::No;
  std::string consumes = {};  // what reading empties, for messages: "the queue 'orders' of mq:5672"
};

class QueueInbox;
class QueueTaker;

/// A queue as a transport (message_source.hpp). Lives in the task's thread.
class QueueSplit : public LogSplits, public CheckpointListener, public OptionalAcknowledgements {
 public:
  static constexpr std::size_t kConcurrentSplits = 1;

  explicit QueueSplit(QueueReading reading);
  ~QueueSplit() override;

  void check_server(const StartCheck& check) const;
  void begin(OperatorContext& context, std::vector<std::string> known) override;
  std::uint64_t number_of(const std::string&) const override { return 0; }
  SplitPosition start_of(const std::string&) const override { return {}; }
  void on_snapshot(CheckpointId checkpoint, const SplitPositions& positions) override;
  void on_complete(CheckpointId checkpoint) override;
  bool acknowledges_checkpoints() const override { return acknowledges_late(); }

  std::vector<std::string> splits() const { return {queue()}; }
  static std::optional<Duration> discovery_interval() { return std::nullopt; }
  static messaging::Origin origin_of(const std::string& split) { return {split, split}; }
  std::unique_ptr<AnySplitReader> open_split(const std::string& split, const SplitPosition& from,
                                             std::unique_ptr<messaging::Decoder> decoder, OperatorContext& context);

 protected:
  const std::string& queue() const { return reading_.queue; }
  /// Of earlier releases; defined in queue_taker.hpp.
  std::unique_ptr<UntypedReader> open_queue(const SplitPosition& from, QueueTaker& taker);

 private:
  class Reader;

  bool acknowledges_late() const;
  /// The server sends no more before a checkpoint covers what was read.
  ReadResult await_checkpoint();

  const QueueReading reading_;
  OperatorContext* context_ = nullptr;
  std::vector<QueuePlace>* place_ = nullptr;  // state: of the last message that was read, if it has one
  std::uint64_t read_ = 0;                    // messages since the task began
  PendingSnapshots<std::uint64_t> frozen_;    // that count at each snapshot
  std::uint64_t acknowledged_ = 0;
  std::optional<ProcessingTime> requested_;  // when a checkpoint was last asked for
  std::unique_ptr<QueueInbox> inbox_;
};

messaging::RecordFormat record_format_of(const QueueRecord& record);

template <class T>
class QueueSource final : public messaging::RecordSource<T, QueueSplit> {
 public:
  explicit QueueSource(const QueueReading& reading) : messaging::RecordSource<T, QueueSplit>(reading, record_format_of(reading.record)) {}
};

}  // namespace weir
