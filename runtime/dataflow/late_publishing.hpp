// A sink that publishes on another thread is not done when on_complete() returns. It says so there, and wakes its task when that has
// changed; on_complete() is then called again. Until it no longer says so the job does not end, write a savepoint, or take new code.
#pragma once

#include <weir/dataflow/operator.hpp>

namespace weir {

/// Implemented by a task's contexts, and by environments that can wait for it.
class LatePublishing {
 public:
  virtual ~LatePublishing() = default;
  virtual void still_publishing() = 0;
};

/// Within on_complete().
inline void still_publishing(OperatorContext& context) {
  if (auto* task = dynamic_cast<LatePublishing*>(&context)) task->still_publishing();
}

}  // namespace weir
