#include <weir/dataflow/downstream.hpp>

#include <weir/dataflow/operator.hpp>
#include <weir/dataflow/snapshot_context.hpp>

namespace weir {

Downstream downstream_of(const OperatorContext& source) {
  const auto* task = dynamic_cast<const SnapshotContext*>(&source);
  return task != nullptr ? task->downstream() : Downstream();
}

bool withholds_acknowledgements(const OperatorContext& source) {
  const auto* task = dynamic_cast<const SnapshotContext*>(&source);
  return task != nullptr && task->flushes() && !task->downstream().state_holder.empty();
}

}  // namespace weir
