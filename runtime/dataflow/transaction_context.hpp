// What a task tells the sinks of a job that keeps source transactions whole. A checkpoint is consistent at an operator if the operator has
// received the results of whole source transactions and nothing else.
#pragma once

#include <atomic>
#include <memory>

#include <weir/dataflow/operator.hpp>

namespace weir {

/// The sinks of a task that publish only consistent checkpoints, in one transaction.
struct CommitGroupSlot {
  std::size_t sinks = 0;
  std::weak_ptr<void> group;  // created by the first sink that opens, and owned by all of them
};

/// Whether a keyed sink's target has constraints between rows, which may hold only if every write is applied in its order. Owned by the
/// task and by the sink's thread, which sets it.
using HistoryFlag = std::shared_ptr<std::atomic<bool>>;

/// Implemented by a task's contexts. Call it on the task's thread.
class TransactionContext {
 public:
  virtual ~TransactionContext() = default;
  /// Within before_snapshot(). Always true in a job that needs no consistent checkpoints.
  virtual bool is_consistent() const = 0;
  /// Null unless the operator is in a commit group.
  virtual CommitGroupSlot* commit_group() = 0;
  /// Whether the operators that are chained to this port accept a batch now.
  virtual bool port_accepts(std::uint32_t port) = 0;
  /// Tells these operators that their input has ended.
  virtual void end_port(std::uint32_t port, EventTime reached) = 0;
  /// Within before_snapshot(): whether a job may be restored from this checkpoint after later ones have been published.
  virtual bool may_be_replayed() const = 0;
  virtual HistoryFlag needs_history() = 0;
};

/// Within before_snapshot().
inline bool is_consistent(const OperatorContext& context) {
  const auto* task = dynamic_cast<const TransactionContext*>(&context);
  return task == nullptr || task->is_consistent();
}

}  // namespace weir
