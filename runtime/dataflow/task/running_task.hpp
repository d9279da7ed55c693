// The services that only the context of a real Task has. Operators reach them through free functions, which also accept other contexts.
#pragma once

#include <weir/dataflow/task_services.hpp>

namespace weir {

class RunningTask : public TaskServices {
 public:
  /// See operator_clock.hpp.
  virtual void use_monotonic_clock() = 0;
  virtual ProcessingTime wall_time() const = 0;

  virtual bool awaits_switch() const = 0;
};

/// Within open(): whether the task is a successor in a live change. The job is still running, so this is the time for slow preparations
/// that would otherwise wait for the first record.
inline bool awaits_switch(const OperatorContext& context) {
  const auto* task = dynamic_cast<const RunningTask*>(&context.task_services());
  return task != nullptr && task->awaits_switch();
}

}  // namespace weir
