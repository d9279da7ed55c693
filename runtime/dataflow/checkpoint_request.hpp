// An operator that cannot continue until a checkpoint completes can request one instead of waiting for the interval. The request is dropped
// while a checkpoint or a change is in progress, so the operator repeats it until on_complete() reports a suitable checkpoint.
#pragma once

#include <weir/dataflow/operator.hpp>

namespace weir {

/// Implemented by a task's contexts, and by environments that can start a checkpoint.
class CheckpointRequests {
 public:
  virtual ~CheckpointRequests() = default;
  virtual bool request_checkpoint() = 0;
};

/// Call this on the task's thread. Returns false if the job has no checkpoints, or if a test triggers them manually.
inline bool request_checkpoint(OperatorContext& context) {
  auto* task = dynamic_cast<CheckpointRequests*>(&context);
  return task != nullptr && task->request_checkpoint();
}

}  // namespace weir
