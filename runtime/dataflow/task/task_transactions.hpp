// Makes checkpoints consistent in a job that keeps source transactions or updates whole. A barrier waits for the end of the source's
// transaction, for alignment, for asynchronous calls, and for the changes that sinks have held back. Each wait is bounded: the barrier then
// continues, marked as inconsistent, and its checkpoint serves for recovery but is not published. A job that flushes follows the same rules,
// and acknowledges only consistent checkpoints.
//
// A task owns one such object, and calls it on its own thread.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include <weir/dataflow/change_holder.hpp>
#include <weir/dataflow/source_transactions.hpp>
#include <weir/dataflow/task.hpp>
#include <weir/dataflow/transaction_context.hpp>

namespace weir {

class TaskTransactions {
 public:
  enum class Step : std::uint8_t {
    Worked,
    Waiting,  // the task will be woken
    Ready,    // for the snapshot
  };
  /// Tells the task which of its operators is about to be called.
  using Enter = std::function<void(std::uint32_t node)>;

  /// The references must outlive this object.
  TaskTransactions(const std::vector<TaskNode>& nodes, const JobSettings& settings, TaskEnvironment& environment, Enter enter);

  CommitGroupSlot& commit_group() { return commit_group_; }

  SourceConsistency source_consistency() const;
  void on_source_end() { source_ = nullptr; }
  /// Whether the source must finish its transaction before it injects this barrier.
  bool trigger_awaits_commit(const Barrier& trigger);
  /// The same for the asynchronous calls of a task whose input has ended, and which therefore gets no barrier to hold.
  bool trigger_awaits_calls(const Barrier& trigger, ProcessingTime deadline);
  /// Whether the source must wait for a checkpoint before it reads on.
  bool source_awaits_trigger();

  /// The task has learned of a checkpoint. Returns the deadline of its alignment, which is no earlier than the given one.
  ProcessingTime begin_alignment(const Barrier& barrier, ProcessingTime deadline);
  /// That checkpoint is complete.
  void on_complete();

  /// An aligned barrier waits for the results of asynchronous calls and for held changes. The task takes no input meanwhile.
  void hold_barrier(const Barrier& barrier);
  const std::optional<Barrier>& held_barrier() const { return held_barrier_; }
  Step step_held_barrier(ProcessingTime deadline);
  /// Drops the held barrier if it is of this checkpoint or an earlier one, and returns whether it did.
  bool abandon(CheckpointId checkpoint);

  /// Returns whether the source and the sinks allow the snapshot to be consistent.
  bool begin_snapshot(const Barrier& barrier);
  /// A sink cannot publish all its rows with the current snapshot.
  void postpone_flush() { flush_postponed_ = true; }
  /// All operators have prepared for the snapshot.
  void on_prepared(const Barrier& barrier);
  /// See Task::last_flushed().
  CheckpointId last_flushed() const { return last_flushed_; }

 private:
  const std::vector<TaskNode>& nodes_;
  const JobSettings& settings_;
  TaskEnvironment& environment_;
  Enter enter_;

  CommitGroupSlot commit_group_ = {};
  ProcessingTime triggered_ = {};     // when the task learned of the latest checkpoint
  std::optional<Duration> duration_;  // of that checkpoint, once it is complete
  std::optional<Barrier> held_barrier_;
  std::vector<std::pair<std::uint32_t, ChangeHolder*>> holders_;  // with their nodes

  const SourceTransactions* source_ = nullptr;
  bool interrupted_ = false;                   // a barrier fell inside the transaction or snapshot that the source is reading
  std::optional<ProcessingTime> waits_until_;  // at the end of that transaction, for the next trigger

  CheckpointId last_flushed_ = 0;
  bool flush_postponed_ = false;
};

}  // namespace weir
