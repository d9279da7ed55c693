// The state of a task in a job that needs consistent checkpoints; task_transactions.cpp has the rules. Only for the sources of Task.
#pragma once

#include <optional>
#include <vector>

#include <weir/dataflow/change_holder.hpp>
#include <weir/dataflow/source_transactions.hpp>
#include <weir/dataflow/task.hpp>
#include <weir/dataflow/transaction_context.hpp>

namespace weir {

struct Task::Transactions {
  CommitGroupSlot commit_group;
  ProcessingTime triggered;             // when the task learned of the latest checkpoint
  std::optional<Duration> duration;     // of that checkpoint, once it is complete
  std::optional<Barrier> held_barrier;  // aligned, and waiting for the results of asynchronous calls, or for held changes
  std::vector<std::pair<std::uint32_t, ChangeHolder*>> holders;  // with their nodes

  const SourceTransactions* source = nullptr;
  bool interrupted = false;                   // a barrier fell inside the transaction or snapshot that the source is reading
  std::optional<ProcessingTime> waits_until;  // at the end of that transaction, for the next trigger

  CheckpointId flushed = 0;      // see Task::last_flushed()
  bool flush_postponed = false;  // by a sink, during the current snapshot
};

}  // namespace weir
