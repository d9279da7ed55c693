#include <weir/dataflow/downstream.hpp>

#include <weir/dataflow/task_services.hpp>

namespace weir {

Downstream downstream_of(const OperatorContext& source) { return source.task_services().downstream(); }

bool withholds_acknowledgements(const OperatorContext& source) {
  const TaskServices& task = source.task_services();
  return task.flushes() && !task.downstream().state_holder.empty();
}

}  // namespace weir
