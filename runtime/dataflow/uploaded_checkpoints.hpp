// A job that uploads its checkpoints may be restored from the newest uploaded one, which can be older than the newest complete one. A source
// must therefore not acknowledge input before the upload, and a CheckpointListener hears only of uploaded checkpoints.
#pragma once

#include <weir/dataflow/operator.hpp>

namespace weir {

/// Implemented by a task's contexts, and by environments that know about uploads.
class UploadedCheckpoints {
 public:
  virtual ~UploadedCheckpoints() = default;
  virtual CheckpointId acknowledgeable(CheckpointId complete) = 0;
  /// The same for a source with RetainedInput.
  virtual CheckpointId reportable(CheckpointId complete) = 0;
  virtual bool has_uploads() const = 0;
};

/// Marks a CheckpointListener that makes its server discard nothing, so that neither it nor the job's end waits for each upload. While the job
/// runs, it waits for the first one, because a job that is restored without a checkpoint may start at the position that it has reported.
class RetainedInput {
 public:
  virtual ~RetainedInput() = default;
};

/// Returns the newest checkpoint whose input may be acknowledged, or 0. Call it within the on_complete() of a source operator, which is then
/// called again after each upload.
inline CheckpointId acknowledgeable(OperatorContext& context, CheckpointId complete) {
  auto* task = dynamic_cast<UploadedCheckpoints*>(&context);
  return task != nullptr ? task->acknowledgeable(complete) : complete;
}

inline CheckpointId reportable(OperatorContext& context, CheckpointId complete) {
  auto* task = dynamic_cast<UploadedCheckpoints*>(&context);
  return task != nullptr ? task->reportable(complete) : complete;
}

}  // namespace weir
