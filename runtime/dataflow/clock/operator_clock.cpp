#include <weir/dataflow/operator_clock.hpp>

#include <weir/dataflow/running_task.hpp>

namespace weir {

void use_monotonic_clock(OperatorContext& context) {
  if (auto* task = dynamic_cast<RunningTask*>(&context.task_services())) task->use_monotonic_clock();
}

ProcessingTime wall_time(const OperatorContext& context) {
  const auto* task = dynamic_cast<const RunningTask*>(&context.task_services());
  return task != nullptr ? task->wall_time() : context.now();
}

}  // namespace weir
