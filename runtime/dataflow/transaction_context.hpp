// What a task tells the sinks of a job that keeps source transactions whole. A checkpoint is consistent at an operator if the operator has
// received the results of whole source transactions and nothing else.
#pragma once

#include <memory>

#include <weir/dataflow/task_services.hpp>

namespace weir {

/// The sinks of a task that publish only consistent checkpoints, in one transaction.
struct CommitGroupSlot {
  std::size_t sinks = 0;
  std::weak_ptr<void> group;  // created by the first sink that opens, and owned by all of them
};

using TransactionContext = TaskServices;  // its name in 0.21

/// Within before_snapshot().
inline bool is_consistent(const OperatorContext& context) { return context.task_services().is_consistent(); }

}  // namespace weir
