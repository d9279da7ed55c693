#include <weir/dataflow/task_context.hpp>

#include <algorithm>
#include <utility>

#include <weir/dataflow/in_flight.hpp>
#include <weir/dataflow/kept_view.hpp>
#include <weir/state/state_disk.hpp>

namespace weir {
namespace {

constexpr std::size_t kSnapshotBudget = 2048;  // entries per step: some tens of microseconds
constexpr std::int64_t kWorkPerSnapshot = 3;   // while there is other work, a snapshot gets a quarter of the task's time

bool is_view(const TaskNode& node) { return node.name.starts_with(kViewPrefix); }

}  // namespace

void Task::on_complete(CheckpointId checkpoint) {
  // The job got past what failed before. The checkpoint restored from does not count: it was not frozen here.
  if (checkpoint == last_frozen_) options_.isolating = false;
  if (checkpoint == last_frozen_ && disk_.is_used()) options_.disk->stores->drop_abandoned_copies();
  last_complete_ = std::max(last_complete_, checkpoint);
  if (transactions_ && checkpoint == last_frozen_ && !awaited_ && !transactions_->duration)
    transactions_->duration = environment_.now() - transactions_->triggered;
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
  if (transactions_ && transactions_->held_barrier && transactions_->held_barrier->checkpoint <= checkpoint) {
    transactions_->held_barrier.reset();
    recorded_.clear();
  }
  if (last_frozen_ <= checkpoint) written_at_end_.reset();
  if (snapshot_ && snapshot_->barrier.checkpoint <= checkpoint) {
    for (auto& context : contexts_) context->state().discard();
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
  const bool delta = barrier.mode != Barrier::Mode::Savepoint && barrier.parent != 0 && barrier.parent == last_frozen_;
  snapshot_ = Snapshot{barrier, delta ? SnapshotMode::Delta : SnapshotMode::Full, due, !options_.checkpointed};
  if (transactions_) judge_snapshot();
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
  if (options_.flushes && !std::exchange(transactions_->flush_postponed, false) && snapshot_->barrier.consistent)
    transactions_->flushed = barrier.checkpoint;
  if (barrier.afterwards == Barrier::Afterwards::End) written_at_end_ = metrics_.records_written;
  if (barrier.afterwards == Barrier::Afterwards::Hold) held_at_ = barrier.checkpoint;
  rest_if_slow(barrier);
  store_recorded(barrier.checkpoint);
  if (options_.checkpointed) {
    store_postponed(barrier.checkpoint);
    if (!snapshot_->barrier.consistent && std::ranges::any_of(nodes_, is_view))
      environment_.store(barrier.checkpoint, 0, in_flight_chunk(kInconsistentMark, Watermark{EventTime::min()}));
    *meta_ = {meta()};
    const bool changes_job = barrier.mode == Barrier::Mode::Switching || barrier.mode == Barrier::Mode::Draining;
    const SnapshotTerms terms{barrier.checkpoint, barrier.base, std::max(last_complete_, barrier.base), !changes_job};
    for (auto& context : contexts_) context->state().freeze(snapshot_->mode, terms);
  }
  for (std::uint32_t index = 0; index < edges_.size() && !finished_; ++index) {
    if (barrier.mode == Barrier::Mode::Overtaking && !edges_[index]->broadcasts()) {
      overtake(index, snapshot_->barrier);
    } else {
      edges_[index]->broadcast(snapshot_->barrier);
    }
  }
  overtake_downstream_if_due();
  const auto spent = static_cast<std::uint64_t>(environment_.ticks_ns() - start);
  metrics_.snapshot_ns += spent;
  metrics_.longest_pause_ns = std::max(metrics_.longest_pause_ns, spent);
  check_snapshot_done();
}

/// The watermark of an operator further down the chain is the head's, or of its own making and in its state.
TaskMeta Task::meta() const {
  const bool held = loop_ && loop_->holds_end_of_time();
  return {held ? contexts_.front()->watermark() : gate_.watermark(), finished_};
}

bool Task::step_snapshot() {
  if (!snapshot_ || snapshot_->written || !environment_.may_store()) return false;
  const std::int64_t start = environment_.ticks_ns();
  bool written = true;
  for (std::uint32_t index = 0; index < nodes_.size() && written; ++index) {
    activate(index);
    written = contexts_[index]->state().write_some(kSnapshotBudget, [&](StateChunk chunk) {
      environment_.store(snapshot_->barrier.checkpoint, index, std::move(chunk));
    });
  }
  const auto spent = static_cast<std::uint64_t>(environment_.ticks_ns() - start);
  metrics_.snapshot_ns += spent;
  metrics_.longest_pause_ns = std::max(metrics_.longest_pause_ns, spent);
  snapshot_->written = written;
  snapshot_due_ns_ = written || spent == 0 ? 0 : start + (1 + kWorkPerSnapshot) * static_cast<std::int64_t>(spent);
  check_snapshot_done();
  return true;
}

void Task::store_recorded(CheckpointId checkpoint) {
  for (StateChunk& chunk : recorded_) environment_.store(checkpoint, 0, std::move(chunk));
  recorded_.clear();
}

void Task::check_snapshot_done() {
  if (!snapshot_ || !snapshot_->written || gate_.recording() || barrier_waits_downstream()) return;
  const Snapshot done = *snapshot_;
  snapshot_.reset();
  note_phase(done.barrier.checkpoint, options_.checkpointed ? wire::CheckpointPhase::Storing : wire::CheckpointPhase::Done);
  environment_.snapshot_done(done.barrier.checkpoint, done.mode);
}

}  // namespace weir
