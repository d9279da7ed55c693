// The services that only the context of a real Task has. Operators reach them through free functions, which also accept other contexts.
#pragma once

#include <weir/dataflow/task_services.hpp>

namespace weir {

class RunningTask : public TaskServices {
 public:
  /// See operator_clock.hpp.
  virtual void use_monotonic_clock() = 0;
  virtual ProcessingTime wall_time() const = 0;
};

}  // namespace weir
