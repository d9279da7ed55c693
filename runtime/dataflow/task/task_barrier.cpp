// Bounds the time that a barrier needs to pass a task. After the alignment limit, it overtakes queued input and output records.
#include <weir/dataflow/task_context.hpp>

#include <algorithm>

#include <weir/dataflow/in_flight.hpp>
#include <weir/dataflow/split_control.hpp>

namespace weir {
namespace {

constexpr Duration kOvertakeAgain{10};   // between two tries: short beside any sensible alignment limit
constexpr Duration kSwitchingLimit{10};  // in which a job that keeps up empties its channels
// The number of results that a task may emit without credit, to finish postponed work before a barrier.
constexpr std::uint64_t kBarrierOverdraft = 1 << 18;

constexpr Duration kRestAfterRound{1000};                    // far longer than the last round of copying takes
constexpr Duration kRestForBarrier{250};                     // a barrier that takes longer may be waiting for this task's credit
constexpr std::int64_t kLongWorkRemembered = 5'000'000'000;  // nanoseconds; what is rarer seldom meets a switch
constexpr std::int64_t kOverloadedAfter = 100'000'000;       // nanoseconds without having waited for input

}  // namespace

void Task::on_trigger(const Barrier& barrier) {
  trigger_ = barrier;
  await(barrier);
  act_on_trigger();
  overtake_if_due();
}

/// Acts on a checkpoint trigger. While an open channel can still deliver the barrier, the task waits for it; a source has no such channel.
/// Postponed work goes first, until the alignment limit expires.
void Task::act_on_trigger() {
  if (transactions_ && transactions_->held_barrier()) return;
  if (!trigger_ || !gate_.all_ended() || !passes_postponed(*trigger_)) return;
  if (transactions_ && transactions_->trigger_awaits_commit(*trigger_)) return;
  if (transactions_ && !source_ && awaited_ && transactions_->trigger_awaits_calls(*trigger_, awaited_->due)) return;
  auto* delay = finished_ || rest_ || holds() ? nullptr : dynamic_cast<BarrierDelay*>(source_);
  if (delay != nullptr && delay->delays(trigger_->checkpoint)) return;
  const Barrier barrier = *trigger_;
  trigger_.reset();
  if (barrier.checkpoint <= last_frozen_) return;
  if (!finished_) gate_.start(barrier);
  snapshot(barrier);
}

/// The alignment limit starts when the task first learns of a checkpoint, normally by its trigger, so the limits of tasks do not add up.
void Task::await(const Barrier& barrier) {
  if (barrier.checkpoint <= std::max(last_frozen_, released_)) return;
  const ProcessingTime now = environment_.now();
  const bool switching = barrier.mode == Barrier::Mode::Switching;
  if (!awaited_ || awaited_->barrier.checkpoint < barrier.checkpoint) {
    note_phase(barrier.checkpoint, wire::CheckpointPhase::Aligning);
    awaited_ = Awaited{barrier, now + (switching ? std::min(kSwitchingLimit, options_.alignment_limit) : options_.alignment_limit)};
    if (transactions_) awaited_->due = transactions_->begin_alignment(barrier, awaited_->due);
    if (switching && rest_) rest_until(now + kRestForBarrier);
    else if (barrier.mode != Barrier::Mode::Draining) rest_.reset();
  }
  if (barrier.checkpoint != awaited_->barrier.checkpoint) return;
  if (barrier.mode == Barrier::Mode::Overtaking) awaited_->due = now;
  else if (!barrier.consistent) awaited_->due = std::min(awaited_->due, now + options_.alignment_limit);
}

bool Task::step_held_barrier() {
  using Step = TaskTransactions::Step;
  const Barrier barrier = *transactions_->held_barrier();
  const Step result = awaited_ ? transactions_->step_held_barrier(awaited_->due) : Step::Ready;
  if (result == Step::Ready) snapshot(barrier);
  return result != Step::Waiting;
}

void Task::overtake_if_due() {
  if (!awaited_ || finished_ || !may_overtake(awaited_->barrier)) return;
  const ProcessingTime now = environment_.now();
  if (now < awaited_->due) return environment_.wake_at(awaited_->due);
  if (!awaited_->overdrawn_from) awaited_->overdrawn_from = metrics_.records_out;
  if (transactions_ && transactions_->held_barrier()) {
    if (passes_postponed(*transactions_->held_barrier())) step_held_barrier();
    return;
  }
  if (gate_.all_ended()) return act_on_trigger();
  release_mini_batches();
  if (trigger_) gate_.expect(*trigger_);
  const auto waiting = gate_.waiting();
  if (waiting && may_overtake(*waiting) && passes_postponed(*waiting) && !switch_awaits_calls()) {
    if (const auto barrier = gate_.overtake()) return snapshot(*barrier);
  }
  if (rest_ && gate_.must_drain()) rest_.reset();
  if (waiting || rest_) environment_.wake_at(now + kOvertakeAgain);
}

/// True while the last barrier of a change waits for asynchronous calls whose records could not follow their key (graph/key_order.hpp).
bool Task::switch_awaits_calls() {
  constexpr Duration kCallTimeout{5000};  // the job is paused meanwhile, and the server may be down
  const TaskNode& head = nodes_.front();
  if (awaited_->barrier.afterwards != Barrier::Afterwards::Hold || head.inputs.empty() || !head.inputs.front().inherits_key_order)
    return false;
  if (head.op->drained() || head.op->capacity_in_use() == 0) return false;
  for (std::uint32_t channel = 0; channel < input_specs_.size(); ++channel) {
    if (gate_.queued_batches(channel) > 0) return false;
  }
  const ProcessingTime deadline = awaited_->due + kCallTimeout;
  if (environment_.now() >= deadline) return false;
  environment_.wake_at(deadline);
  return true;
}

/// Successors restore the records that a switch overtakes from the checkpoint, so there must be one.
bool Task::may_overtake(const Barrier& barrier) const {
  if (barrier.mode == Barrier::Mode::Draining) return false;
  return !barrier.exact() || (barrier.mode == Barrier::Mode::Switching && options_.checkpointed);
}

/// True if postponed records may be stored in the checkpoint. That is impossible at a switch, because the successor that owns a record's
/// key is unknown, and before an operator that generates watermarks, which would not know the record's split. Nor is it possible
/// for records that must keep the order of a key which they do not contain, or for an operator that reads the head's state
/// (graph/chained_readers.hpp), which alone has several inputs without being a head.
bool Task::stores_postponed(const Barrier& barrier) const {
  if (barrier.exact() || barrier.mode == Barrier::Mode::Switching) return false;
  return std::ranges::none_of(postponed_, [&](const Postponed& one) {
    const std::vector<NodeInput>& inputs = nodes_[one.node].inputs;
    const auto lacks_key = [](const NodeInput& input) { return input.inherits_key_order && !input.is_keyed; };
    return feeds_watermarks_[one.node] || inputs.size() > 1 || std::ranges::any_of(inputs, lacks_key);
  });
}

bool Task::passes_postponed(const Barrier& barrier) const {
  if (disk_.is_flushing()) return false;  // which is postponed work too
  return postponed_.empty() || (awaited_ && awaited_->overdrawn_from && stores_postponed(barrier));
}

/// True if postponed work continues without credit because a due barrier waits for it. The barrier then overtakes the results.
bool Task::overdraws() const {
  if (postponed_.empty() || !awaited_ || !awaited_->overdrawn_from || stores_postponed(awaited_->barrier)) return false;
  return metrics_.records_out - *awaited_->overdrawn_from < kBarrierOverdraft;
}

/// Stores postponed records as in flight to their operators. Watermarks among them are sent again after a restore.
void Task::store_postponed() {
  const std::string task = ":" + std::to_string(options_.task);
  for (Postponed& one : postponed_) {
    if (!one.batch) continue;
    Element element = std::move(one.batch);
    snapshotter_.store(std::string("in:").append(nodes_[one.node].input_label).append(task).append(task), element);
    one.batch = take_batch(element);
  }
}

void Task::overtake_downstream_if_due() {
  if (!snapshot_ || !may_overtake(snapshot_->barrier) || !barrier_waits_downstream()) return;
  if (environment_.now() < snapshot_->due) return environment_.wake_at(snapshot_->due);
  Barrier barrier = snapshot_->barrier;
  const bool switching = barrier.mode == Barrier::Mode::Switching;
  if (!switching) barrier.mode = Barrier::Mode::Overtaking;
  if (transactions_) barrier.consistent = false;
  for (std::uint32_t index = 0; index < edges_.size(); ++index) {
    if (!edges_[index]->broadcasts() && (!switching || output_specs_[index].dealable)) overtake(index, barrier);
  }
  check_snapshot_done();
}

void Task::overtake(std::uint32_t edge, const Barrier& barrier) {
  edges_[edge]->overtake(barrier, [&](std::uint32_t channel, const Element& element) {
    if (!options_.checkpointed || !belongs_to_state(element)) return;
    snapshotter_.store("out:" + output_specs_[edge].labels[channel], element);
  });
}

bool Task::barrier_waits_downstream() const {
  return snapshot_ &&
         std::any_of(edges_.begin(), edges_.end(), [&](const auto& edge) { return edge->holds(snapshot_->barrier.checkpoint); });
}

bool Task::overloaded() const { return wait_ != TaskWait::Input && environment_.ticks_ns() - busy_since_ns_ >= kOverloadedAfter; }

/// True if this task would delay the whole job at a switch: by long work that no barrier can pass, or by waiting for a slow receiver to
/// drain a channel on which the switch cannot overtake.
bool Task::would_delay_switch() {
  if (long_work_before_ns_ && lap_ns_ - *long_work_before_ns_ < kLongWorkRemembered) return true;
  if (!overloaded()) return false;
  for (std::uint32_t index = 0; index < edges_.size(); ++index) {
    if (!output_specs_[index].dealable && edges_[index]->batch_records() < options_.credit.batch_records) return true;
  }
  return false;
}

void Task::rest_if_slow(const Barrier& barrier) {
  const bool round = barrier.mode == Barrier::Mode::Switching && barrier.afterwards == Barrier::Afterwards::GoOn;
  const bool drains = barrier.mode == Barrier::Mode::Draining && source_ != nullptr;
  if ((round && (rest_ || would_delay_switch())) || (drains && (rest_ || overloaded()))) rest_ = Rest{barrier.checkpoint, std::nullopt};
  else rest_.reset();
}

/// A change can be aborted without notifying the tasks, so their rest must be bounded.
void Task::limit_rest(CheckpointId complete) {
  if (rest_ && rest_->checkpoint <= complete && !rest_->until) rest_until(environment_.now() + kRestAfterRound);
}

void Task::rest_until(ProcessingTime time) {
  rest_->until = time;
  environment_.wake_at(time);
}

}  // namespace weir
