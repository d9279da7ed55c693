// What a task gives to each of its operators. Only for the sources of Task.
#pragma once

#include <algorithm>
#include <optional>
#include <utility>

#include <weir/dataflow/late_records.hpp>
#include <weir/dataflow/memory_limit.hpp>
#include <weir/dataflow/mini_batches.hpp>
#include <weir/dataflow/operator_timer.hpp>
#include <weir/dataflow/rejecting_sink.hpp>
#include <weir/dataflow/running_task.hpp>
#include <weir/dataflow/task.hpp>
#include <weir/dataflow/task_meter.hpp>
#include <weir/dataflow/task_transactions.hpp>

namespace weir {

/// One operator's window on the task.
class Task::Context final : public OperatorContext, public RunningTask {
 public:
  Context(Task& task, std::uint32_t node, StateScope scope, std::vector<StateChunk> restored)
      : timer_(task.environment_), task_(task), node_(node), state_(std::move(scope), std::move(restored)) {}

  OperatorState& state() override { return state_; }
  const std::string& name() const override { return task_.nodes_[node_].name; }
  OperatorMetrics* metrics() override { return task_.nodes_[node_].metrics.get(); }
  std::uint32_t task() const override { return task_.options_.task; }
  std::uint32_t parallelism() const override { return task_.options_.parallelism; }
  AttemptId attempt() const override { return task_.options_.attempt; }
  bool checkpointed() const override { return task_.options_.checkpointed; }
  void emit(std::uint32_t port, BatchPtr batch) override {
    // All that read must know it, also those that get none of these records.
    if (idle_ && batch->size() > 0) end_idleness();
    emitted_ += batch->size();
    task_.emit(node_, port, std::move(batch));
  }
  bool output_full() const override { return task_.must_pause(node_); }
  void postpone(BatchPtr batch, std::size_t first, std::uint32_t input) override { task_.postpone(node_, std::move(batch), first, input); }
  void results_are_of(const Origin& origin) override {
    task_.origin_.read_ns = origin.read_ns;
    task_.origin_.split_number = origin.split_number;
  }
  /// An operator's first batches are small and double, so that it hears of a slow receiver before it has emitted much.
  std::size_t batch_records() const override {
    const CreditOptions& credit = task_.options_.credit;
    const std::size_t wanted = task_.batch_records();
    return credit.turn.count() == 0 ? wanted : std::min(wanted, std::max<std::size_t>(credit.initial_batch(), emitted_));
  }
  void forward(const SplitEvent& event) override {
    ++split_events_;
    task_.forward_split(node_, event);
  }
  bool wants_split(const std::string& split) override { return task_.wants_split(node_, split); }
  std::optional<EventTime> split_time(const std::string& split) override { return task_.split_time(node_, split); }
  void emit_watermark(EventTime time) override {
    idle_ = false;
    task_.made_watermark_ = time;
    task_.forward_watermark(node_, time);
  }
  void emit_idle() override {
    idle_ = true;
    task_.forward_idle(node_);
  }
  void set_listing(const Listing& listing) override {
    task_.listing_ = listing;
    if (!idle_) task_.idle_listing_ = {};
  }
  void emit_idle_as_of(const Listing& listing) override {
    task_.idle_listing_ = listing;
    emit_idle();
  }
  EventTime watermark() const override { return watermark_; }
  ProcessingTime now() const override { return timer_.now(); }
  void wake_at(ProcessingTime time) override { timer_.wake_at(time); }
  Waker waker() override { return task_.environment_.waker(); }
  bool aligning() const override { return task_.gate_.aligning(); }
  bool last_snapshot() const override { return task_.last_snapshot_; }
  TaskServices& task_services() override { return *this; }

  JobServices& job() const override { return task_.environment_; }
  bool request_checkpoint() override { return checkpointed() && task_.environment_.request_checkpoint(); }
  void collect(const MiniBatchInput& input) override;
  Operator& head() override { return *task_.nodes_.front().op; }
  void declare_commits(SinkCommits commits) override { commits_ = commits; }
  void note_change() override { task_.raise_demand(CheckpointDemand::Level::Changed); }
  bool awaits_aligned_barrier() const override {
    if (!task_.awaited_) return false;
    const Barrier& barrier = task_.awaited_->barrier;
    return barrier.mode == Barrier::Mode::Switching || !task_.may_overtake(barrier);
  }
  bool is_savepoint() const override { return task_.snapshot_ && task_.snapshot_->barrier.exact(); }
  Downstream downstream() const override { return task_.nodes_[node_].downstream; }
  bool flushes() const override { return task_.options_.flushes; }
  void postpone_flush() override {
    if (flushes()) task_.transactions_->postpone_flush();
  }
  std::size_t buffer_limit(std::size_t wanted_bytes) override {
    const MemoryLimit* memory = task_.options_.memory.get();
    if (memory == nullptr) return wanted_bytes;
    if (!buffer_claim_) buffer_claim_ = memory->claim_buffer();
    return std::min<std::size_t>(wanted_bytes, memory->buffer_share_bytes());
  }
  bool lacks_memory() override { return task_.lacks_memory(); }
  bool is_consistent() const override { return !task_.snapshot_ || task_.snapshot_->barrier.consistent; }
  CommitGroupSlot* commit_group() override { return task_.nodes_[node_].in_commit_group ? &task_.transactions_->commit_group() : nullptr; }
  bool port_accepts(std::uint32_t port) override;
  void end_port(std::uint32_t port, EventTime reached) override;
  bool may_be_replayed() const override {
    return task_.snapshot_->barrier.mode == Barrier::Mode::Savepoint || task_.environment_.has_uploads();
  }
  const NodeInput* first_input() const override {
    const std::vector<NodeInput>& inputs = task_.nodes_[node_].inputs;
    return inputs.empty() ? nullptr : &inputs.front();
  }
  SinkFeedbackPtr sink_feedback() override { return sink_feedback_; }
  void use_monotonic_clock() override { timer_.use_monotonic_clock(); }
  ProcessingTime wall_time() const override { return timer_.wall_time(); }
  bool awaits_switch() const override { return awaits_switch_; }

  /// The task delivers records and watermarks through these functions, which hold the records that are late in their own split
  /// (late_records.hpp).
  void hold_late_records();
  void call_operator(BatchPtr batch, std::uint32_t input);
  bool release_due();
  Progress advance(EventTime watermark);

  EventTime watermark_ = EventTime::min();
  OperatorTimer timer_;
  SinkCommits commits_ = SinkCommits::Periodic;
  bool needs_periodic_checkpoints_ = false;
  bool awaits_switch_ = false;
  TimeSaid said_;            // to what reads the operator's outputs
  std::size_t emitted_ = 0;  // records, since the task got its channels

  SplitEvent::Input input_ = {};  // of a source, as it last reported
  std::size_t split_events_ = 0;

  LateRecords* late_ = nullptr;                     // a table of its state; null unless the operator has a lateness horizon
  bool releasing_ = false;                          // the batch being processed came from there
  EventTime results_watermark_ = EventTime::min();  // Origin::watermark for the results of that batch

 private:
  void end_idleness() {
    idle_ = false;
    task_.forward_watermark(node_, EventTime::min());
  }

  Task& task_;
  std::uint32_t node_;
  OperatorState state_;
  MemoryLimit::Claim buffer_claim_;
  SinkFeedbackPtr sink_feedback_ = std::make_shared<SinkFeedback>();
  bool idle_ = false;  // the operator has said so, and has emitted nothing since
};

inline bool writes_records(const TaskNode& node) {
  return node.ports.empty() || (node.ports.front().empty() && dynamic_cast<const RejectingSinkOperator*>(node.op.get()) != nullptr);
}

inline void Task::activate(std::uint32_t node) {
  active_ = node;
  if (meter_) meter_->activity().node.store(node, std::memory_order_relaxed);
}

}  // namespace weir
