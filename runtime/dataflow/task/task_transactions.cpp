// Makes checkpoints consistent in a job that keeps source transactions or updates whole. A barrier waits for the end of the source's
// transaction, for alignment, for asynchronous calls, and for the changes that sinks have held back. Each wait is bounded: the barrier then
// continues, marked as inconsistent, and its checkpoint serves for recovery but is not published. A job that flushes follows the same rules,
// and acknowledges only consistent checkpoints.
#include <weir/dataflow/task_context.hpp>

#include <algorithm>

namespace weir {
namespace {

constexpr Duration kTransactionWait{5000};      // also the longest delay of a stop or savepoint while the source's server is down
constexpr Duration kLeastAlignment{20'000};     // a hundred times the work that a channel normally holds
constexpr Duration kLongestAlignment{300'000};  // half of the default checkpoint timeout
constexpr Duration kRepeatRequest{20};          // a request is dropped while another checkpoint is in progress

bool may_be_consistent(const Barrier& barrier) {
  return barrier.consistent && barrier.mode != Barrier::Mode::Overtaking && barrier.mode != Barrier::Mode::Switching;
}

}  // namespace

void Task::track_transactions() {
  transactions_ = std::make_unique<Transactions>();
  transactions_->commit_group.sinks = static_cast<std::size_t>(std::ranges::count(nodes_, true, &TaskNode::in_commit_group));
  if (nodes_.front().whole_transactions) transactions_->source = dynamic_cast<const SourceTransactions*>(source_);
  for (std::uint32_t node = 0; node < nodes_.size(); ++node) {
    if (auto* holder = dynamic_cast<ChangeHolder*>(nodes_[node].op.get())) transactions_->holders.emplace_back(node, holder);
  }
}

CheckpointId Task::last_flushed() const { return options_.flushes ? transactions_->flushed : last_frozen_; }

SourceConsistency Task::source_consistency() const {
  if (!transactions_ || transactions_->source == nullptr || finishing_ || finished_) return SourceConsistency::BetweenTransactions;
  return transactions_->source->consistency();
}

/// The timeout is twice the duration of the previous checkpoint, so a job whose checkpoints were unaligned soon gets an aligned one.
void Task::extend_alignment() {
  transactions_->triggered = environment_.now();
  const Duration previous = std::exchange(transactions_->duration, std::nullopt).value_or(Duration(0));
  if (!may_be_consistent(awaited_->barrier)) return;
  awaited_->due = std::max(awaited_->due, transactions_->triggered + std::clamp(2 * previous, kLeastAlignment, kLongestAlignment));
}

/// Only the first barrier waits for a long transaction. Later ones record its progress at the usual interval.
bool Task::trigger_awaits_commit() {
  if (source_consistency() != SourceConsistency::InsideTransaction || transactions_->interrupted || !may_be_consistent(*trigger_))
    return false;
  const ProcessingTime until = transactions_->triggered + kTransactionWait;
  if (environment_.now() >= until) return false;
  environment_.wake_at(until);
  return true;
}

/// After an interrupted transaction, the source requests a checkpoint before it reads on, because the next one may be just as long.
bool Task::source_awaits_trigger() {
  Transactions& state = *transactions_;
  if (!state.interrupted || source_consistency() != SourceConsistency::BetweenTransactions) return false;
  const ProcessingTime now = environment_.now();
  if (!state.waits_until) state.waits_until = now + kTransactionWait;
  if (now >= *state.waits_until || !contexts_[0]->request_checkpoint()) {
    state.interrupted = false;
    state.waits_until.reset();
    return false;
  }
  environment_.wake_at(now + kRepeatRequest);
  return true;
}

void Task::hold_barrier(const Barrier& barrier) {
  transactions_->held_barrier = barrier;
  if (!may_be_consistent(barrier)) return;
  for (const auto& [node, holder] : transactions_->holders) {
    enter(node);
    holder->on_consistent_barrier();
  }
}

/// The task takes no input while it holds a barrier.
bool Task::step_held_barrier() {
  const Barrier barrier = *transactions_->held_barrier;
  const auto has_calls = [](const TaskNode& node) { return node.op->capacity_in_use() > 0 && !node.op->drained(); };
  const ProcessingTime now = environment_.now();
  if (may_be_consistent(barrier) && awaited_ && now < awaited_->due) {
    ProcessingTime until = std::ranges::any_of(nodes_, has_calls) ? awaited_->due : now;
    for (const auto& [node, holder] : transactions_->holders) {
      enter(node);
      const ChangeHolder::Release release = holder->release_some();
      if (release == ChangeHolder::Release::More) return true;
      if (release == ChangeHolder::Release::Done) continue;
      if (release == ChangeHolder::Release::Full && barrier.afterwards != Barrier::Afterwards::End) continue;
      // A sink that waits for its server gets the rest after the checkpoint, unless all must be in one commit.
      const bool needs_all = nodes_[node].in_commit_group || barrier.exact() || barrier.afterwards == Barrier::Afterwards::End;
      until = std::max(until, needs_all ? awaited_->due : transactions_->triggered + options_.alignment_limit);
    }
    if (now < until) {
      environment_.wake_at(until);
      return false;
    }
  }
  snapshot(barrier);
  return true;
}

/// Decides whether the snapshot that has just begun is consistent. If it is not, the longer alignment timeout has no purpose.
void Task::judge_snapshot() {
  Barrier& barrier = snapshot_->barrier;
  const bool is_between = source_consistency() == SourceConsistency::BetweenTransactions;
  if (may_be_consistent(barrier)) transactions_->interrupted = !is_between;
  transactions_->waits_until.reset();
  transactions_->held_barrier.reset();
  const bool holds_changes = std::ranges::any_of(transactions_->holders, [](const auto& one) { return one.second->holds_changes(); });
  barrier.consistent = may_be_consistent(barrier) && is_between && postponed_.empty() && !holds_changes;
  if (!barrier.consistent) snapshot_->due = std::min(snapshot_->due, environment_.now() + options_.alignment_limit);
}

bool Task::Context::port_accepts(std::uint32_t port) {
  return std::ranges::all_of(task_.nodes_[node_].ports[port], [&](const PortTarget& target) {
    if (target.kind != PortTarget::Kind::Operator) return true;
    task_.enter(target.index);
    return task_.nodes_[target.index].op->accepts(target.input);
  });
}

void Task::Context::end_port(std::uint32_t port, EventTime reached) {
  for (const PortTarget& target : task_.nodes_[node_].ports[port]) {
    if (target.kind != PortTarget::Kind::Operator) continue;
    task_.enter(target.index);
    task_.nodes_[target.index].op->on_input_end(target.input, reached);
  }
}

}  // namespace weir
