#include <weir/dataflow/task_transactions.hpp>

#include <algorithm>

namespace weir {
namespace {

constexpr Duration kTransactionWait{5000};  // also the longest delay of a stop or savepoint while the source's server is down
constexpr Duration kMinAlignment{20'000};   // a hundred times the work that a channel normally holds
constexpr Duration kMaxAlignment{300'000};  // half of the default checkpoint timeout
constexpr Duration kRepeatRequest{20};      // a request is dropped while another checkpoint is in progress

bool may_be_consistent(const Barrier& barrier) {
  return barrier.consistent && barrier.mode != Barrier::Mode::Overtaking && barrier.mode != Barrier::Mode::Switching;
}

bool has_calls(const TaskNode& node) { return node.op->capacity_in_use() > 0 && !node.op->drained(); }

}  // namespace

TaskTransactions::TaskTransactions(const std::vector<TaskNode>& nodes, const JobSettings& settings, TaskEnvironment& environment,
                                   Enter enter)
    : nodes_(nodes), settings_(settings), environment_(environment), enter_(std::move(enter)) {
  commit_group_.sinks = static_cast<std::size_t>(std::ranges::count(nodes_, true, &TaskNode::in_commit_group));
  if (nodes_.front().whole_transactions) source_ = dynamic_cast<const SourceTransactions*>(nodes_.front().op.get());
  for (std::uint32_t node = 0; node < nodes_.size(); ++node) {
    if (auto* holder = dynamic_cast<ChangeHolder*>(nodes_[node].op.get())) holders_.emplace_back(node, holder);
  }
}

SourceConsistency TaskTransactions::source_consistency() const {
  return source_ != nullptr ? source_->consistency() : SourceConsistency::BetweenTransactions;
}

/// The timeout is twice the duration of the previous checkpoint, so a job whose checkpoints were unaligned soon gets an aligned one.
ProcessingTime TaskTransactions::begin_alignment(const Barrier& barrier, ProcessingTime deadline) {
  triggered_ = environment_.now();
  const Duration previous = std::exchange(duration_, std::nullopt).value_or(Duration(0));
  if (!may_be_consistent(barrier)) return deadline;
  return std::max(deadline, triggered_ + std::clamp(2 * previous, kMinAlignment, kMaxAlignment));
}

void TaskTransactions::on_complete() {
  if (!duration_) duration_ = environment_.now() - triggered_;
}

/// Only the first barrier waits for a long transaction. Later ones record its progress at the usual interval.
bool TaskTransactions::trigger_awaits_commit(const Barrier& trigger) {
  if (source_consistency() != SourceConsistency::InsideTransaction || interrupted_ || !may_be_consistent(trigger)) return false;
  const ProcessingTime until = triggered_ + kTransactionWait;
  if (environment_.now() >= until) return false;
  environment_.wake_at(until);
  return true;
}

bool TaskTransactions::trigger_awaits_calls(const Barrier& trigger, ProcessingTime deadline) {
  constexpr Duration kPollInterval{20};
  const ProcessingTime now = environment_.now();
  if (!nodes_.front().whole_updates || !may_be_consistent(trigger) || now >= deadline || std::ranges::none_of(nodes_, has_calls))
    return false;
  environment_.wake_at(now + kPollInterval);
  return true;
}

/// After an interrupted transaction, the source requests a checkpoint before it reads on, because the next one may be just as long.
bool TaskTransactions::source_awaits_trigger() {
  if (!interrupted_ || source_consistency() != SourceConsistency::BetweenTransactions) return false;
  const ProcessingTime now = environment_.now();
  if (!waits_until_) waits_until_ = now + kTransactionWait;
  if (now >= *waits_until_ || !settings_.checkpointed || !environment_.request_checkpoint()) {
    interrupted_ = false;
    waits_until_.reset();
    return false;
  }
  environment_.wake_at(now + kRepeatRequest);
  return true;
}

void TaskTransactions::hold_barrier(const Barrier& barrier) {
  held_barrier_ = barrier;
  if (!may_be_consistent(barrier)) return;
  for (const auto& [node, holder] : holders_) {
    enter_(node);
    holder->on_consistent_barrier();
  }
}

TaskTransactions::Step TaskTransactions::step_held_barrier(ProcessingTime deadline) {
  const Barrier barrier = *held_barrier_;
  const ProcessingTime now = environment_.now();
  if (!may_be_consistent(barrier) || now >= deadline) return Step::Ready;
  ProcessingTime until = std::ranges::any_of(nodes_, has_calls) ? deadline : now;
  for (const auto& [node, holder] : holders_) {
    enter_(node);
    const ChangeHolder::Release release = holder->release_some();
    if (release == ChangeHolder::Release::More) return Step::Worked;
    if (release == ChangeHolder::Release::Done) continue;
    if (release == ChangeHolder::Release::Full && barrier.afterwards != Barrier::Afterwards::End) continue;
    // A sink that waits for its server gets the rest after the checkpoint, unless all must be in one commit.
    const bool needs_all = nodes_[node].in_commit_group || barrier.exact() || barrier.afterwards == Barrier::Afterwards::End;
    until = std::max(until, needs_all ? deadline : triggered_ + settings_.alignment_limit);
  }
  if (now >= until) return Step::Ready;
  environment_.wake_at(until);
  return Step::Waiting;
}

bool TaskTransactions::abandon(CheckpointId checkpoint) {
  if (!held_barrier_ || held_barrier_->checkpoint > checkpoint) return false;
  held_barrier_.reset();
  return true;
}

bool TaskTransactions::begin_snapshot(const Barrier& barrier) {
  const bool is_between = source_consistency() == SourceConsistency::BetweenTransactions;
  if (may_be_consistent(barrier)) interrupted_ = !is_between;
  waits_until_.reset();
  held_barrier_.reset();
  const bool holds_changes = std::ranges::any_of(holders_, [](const auto& one) { return one.second->holds_changes(); });
  return may_be_consistent(barrier) && is_between && !holds_changes;
}

void TaskTransactions::on_prepared(const Barrier& barrier) {
  if (!std::exchange(flush_postponed_, false) && barrier.consistent) last_flushed_ = barrier.checkpoint;
}

}  // namespace weir
