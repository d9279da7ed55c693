// An operator that cannot continue until a checkpoint completes can request one instead of waiting for the interval. The request is dropped
// while a checkpoint or a change is in progress, so the operator repeats it until on_complete() reports a suitable checkpoint.
#pragma once

#include <weir/dataflow/task_services.hpp>

namespace weir {

using CheckpointRequests = TaskServices;  // its name in 0.21

/// Call this on the task's thread. Returns false if the job has no checkpoints, or if a test triggers them manually.
inline bool request_checkpoint(OperatorContext& context) { return context.task_services().request_checkpoint(); }

}  // namespace weir
