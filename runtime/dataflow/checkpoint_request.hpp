// An operator that cannot go on before a checkpoint is complete need not wait for the job's interval: it asks for one. The request is
// dropped while a checkpoint or a change is under way, so the operator asks again until on_complete() tells it of one that will do.
#pragma once

#include <weir/dataflow/operator.hpp>

namespace weir {

/// Implemented by a task's contexts, and by environments that can start a checkpoint.
class CheckpointRequests {
 public:
  virtual ~CheckpointRequests() = default;
  virtual bool request_checkpoint() = 0;
};

/// In the task's thread. False when none will come: the job has no checkpoints, or a test takes them by hand.
inline bool request_checkpoint(OperatorContext& context) {
  auto* task = dynamic_cast<CheckpointRequests*>(&context);
  return task != nullptr && task->request_checkpoint();
}

}  // namespace weir
