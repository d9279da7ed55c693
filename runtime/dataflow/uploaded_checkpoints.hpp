// A job that uploads its checkpoints may be restored from the newest uploaded one, which can be older than the newest complete one. A source
// must therefore not acknowledge input before the upload, and a CheckpointListener hears only of uploaded checkpoints.
#pragma once

#include <weir/dataflow/task_services.hpp>

namespace weir {

/// Marks a CheckpointListener that makes its server discard nothing, so that neither it nor the job's end waits for each upload. While the job
/// runs, it waits for the first one, because a job that is restored without a checkpoint may start at the position that it has reported.
class RetainedInput {
 public:
  virtual ~RetainedInput() = default;
};

/// Returns the newest checkpoint whose input may be acknowledged, or 0. Call it within the on_complete() of a source operator, which is then
/// called again after each upload.
inline CheckpointId acknowledgeable(OperatorContext& context, CheckpointId complete) {
  return context.task_services().job().acknowledgeable(complete);
}

inline CheckpointId reportable(OperatorContext& context, CheckpointId complete) {
  return context.task_services().job().reportable(complete);
}

}  // namespace weir
