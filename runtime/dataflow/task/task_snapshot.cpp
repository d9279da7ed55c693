#include <weir/dataflow/task_context.hpp>

#include <algorithm>
#include <utility>

#include <weir/dataflow/kept_view.hpp>
#include <weir/state/state_disk.hpp>

namespace weir {
namespace {

bool is_view(const TaskNode& node) { return node.name.starts_with(kViewPrefix); }

void count_snapshot_step(TaskMetrics& metrics, std::int64_t spent_ns) {
  metrics.snapshot_ns += static_cast<std::uint64_t>(spent_ns);
  metrics.longest_pause_ns = std::max(metrics.longest_pause_ns, static_cast<std::uint64_t>(spent_ns));
}

}  // namespace

void Task::on_complete(CheckpointId checkpoint) {
  // The job got past what failed before. The checkpoint restored from does not count: it was not frozen here.
  if (checkpoint == last_frozen_) options_.isolating = false;
  if (checkpoint == last_frozen_ && disk_.is_used()) options_.disk->stores->drop_abandoned_copies();
  last_complete_ = std::max(last_complete_, checkpoint);
  if (transactions_ && checkpoint == last_frozen_ && !awaited_) transactions_->on_complete();
  limit_rest(checkpoint);
  note_phase(checkpoint, wire::CheckpointPhase::Done);
  for (std::uint32_t index = 0; index < nodes_.size(); ++index) {
    enter(index);
    nodes_[index].op->on_complete(checkpoint);
  }
}

void Task::on_uploaded() {
  enter(0);
  nodes_.front().op->on_complete(last_complete_);
}

void Task::on_abandoned(CheckpointId checkpoint) {
  note_phase(checkpoint, wire::CheckpointPhase::Abandoned);
  gate_.abandon(checkpoint);
  release(checkpoint);
  if (awaited_ && awaited_->barrier.checkpoint <= checkpoint) awaited_.reset();
  if (rest_ && rest_->checkpoint <= checkpoint) rest_.reset();
  if (trigger_ && trigger_->checkpoint <= checkpoint) trigger_.reset();
  if (transactions_ && transactions_->abandon(checkpoint)) snapshotter_.drop_recorded();
  if (last_frozen_ <= checkpoint) written_at_end_.reset();
  if (snapshot_ && snapshot_->barrier.checkpoint <= checkpoint) {
    snapshotter_.discard();
    snapshot_.reset();
    last_frozen_ = std::max(last_frozen_, checkpoint);
  }
}

void Task::snapshot(const Barrier& barrier) {
  const std::int64_t start = environment_.ticks_ns();
  overdrawn_.reset();  // a grant would find the snapshot half made
  greet_receivers();
  const bool awaited = awaited_ && awaited_->barrier.checkpoint == barrier.checkpoint;
  const ProcessingTime due = awaited ? awaited_->due : environment_.now() + options_.alignment_limit;
  if (awaited_ && awaited_->barrier.checkpoint <= barrier.checkpoint) awaited_.reset();
  if (trigger_ && trigger_->checkpoint <= barrier.checkpoint) trigger_.reset();
  if (snapshot_) on_abandoned(snapshot_->barrier.checkpoint);
  note_phase(barrier.checkpoint, wire::CheckpointPhase::Writing);
  snapshot_ = Snapshot{barrier, due};
  snapshotter_.begin(barrier, last_frozen_);
  if (transactions_) {
    snapshot_->barrier.consistent = transactions_->begin_snapshot(snapshot_->barrier) && postponed_.empty();
    // The longer alignment timeout serves only a consistent snapshot.
    if (!snapshot_->barrier.consistent) snapshot_->due = std::min(due, environment_.now() + options_.alignment_limit);
  }
  const bool drains = transactions_ && snapshot_->barrier.consistent;
  last_snapshot_ = barrier.afterwards == Barrier::Afterwards::End;
  for (std::uint32_t index = 0; index < nodes_.size(); ++index) {
    enter(index);
    nodes_[index].op->before_snapshot(barrier.checkpoint);
    while (!postponed_.empty() && (drains || !stores_postponed(barrier))) resume_postponed();  // of what that call has emitted
    if (drains && !nodes_[index].op->drained()) snapshot_->barrier.consistent = false;
  }
  last_snapshot_ = false;
  last_frozen_ = barrier.checkpoint;
  using Level = CheckpointDemand::Level;
  if (std::ranges::none_of(contexts_, &Context::needs_periodic_checkpoints_))
    demand_ = snapshot_->barrier.consistent ? Level::Idle : Level::Changed;
  if (options_.flushes) transactions_->on_prepared(snapshot_->barrier);
  if (barrier.afterwards == Barrier::Afterwards::End) written_at_end_ = metrics_.records_written;
  if (barrier.afterwards == Barrier::Afterwards::Hold) held_at_ = barrier.checkpoint;
  rest_if_slow(barrier);
  snapshotter_.store_recorded();
  if (options_.checkpointed) {
    store_postponed();
    if (!snapshot_->barrier.consistent && std::ranges::any_of(nodes_, is_view))
      snapshotter_.store(kInconsistentMark, Watermark{EventTime::min()});
    *meta_ = {meta()};
    snapshotter_.freeze(last_complete_);
  }
  for (std::uint32_t index = 0; index < edges_.size() && !finished_; ++index) {
    if (barrier.mode == Barrier::Mode::Overtaking && !edges_[index]->broadcasts()) {
      overtake(index, snapshot_->barrier);
    } else {
      edges_[index]->broadcast(snapshot_->barrier);
    }
  }
  overtake_downstream_if_due();
  count_snapshot_step(metrics_, environment_.ticks_ns() - start);
  check_snapshot_done();
}

CheckpointId Task::last_flushed() const { return options_.flushes ? transactions_->last_flushed() : last_frozen_; }

/// The watermark of an operator further down the chain is the head's, or of its own making and in its state.
TaskMeta Task::meta() const {
  const bool held = (loop_ && loop_->holds_end_of_time()) || (mini_batches_ && mini_batches_->delayed_watermark);
  return {held ? contexts_.front()->watermark() : gate_.watermark(), finished_};
}

bool Task::step_snapshot() {
  if (!snapshotter_.is_writing() || !environment_.may_store()) return false;
  count_snapshot_step(metrics_, snapshotter_.write_some([this](std::uint32_t node) { activate(node); }));
  check_snapshot_done();
  return true;
}

void Task::check_snapshot_done() {
  if (!snapshot_ || snapshotter_.is_writing() || gate_.recording() || barrier_waits_downstream()) return;
  const Snapshot done = *snapshot_;
  snapshot_.reset();
  note_phase(done.barrier.checkpoint, options_.checkpointed ? wire::CheckpointPhase::Storing : wire::CheckpointPhase::Done);
  environment_.snapshot_done(done.barrier.checkpoint, snapshotter_.mode());
}

}  // namespace weir
