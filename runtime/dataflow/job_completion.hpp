// A job takes a last checkpoint both when it finishes and when it is stopped. The end of a sink's own input does not tell the two apart,
// because other parts of the job may still have input to read. A sink that replaces data must wait until the whole job has finished.
#pragma once

#include <weir/dataflow/operator.hpp>

namespace weir {

/// Implemented by a task's contexts, and by environments that can stop a job.
class JobCompletion {
 public:
  virtual ~JobCompletion() = default;
  /// Whether all tasks had finished when the job's last checkpoint was triggered.
  virtual bool has_job_finished() const = 0;
};

/// Within before_snapshot(): whether the job ends with this checkpoint, and a job that is restored from it has nothing left to read.
inline bool finishes_job(const OperatorContext& context) {
  const auto* task = dynamic_cast<const JobCompletion*>(&context);
  return context.last_snapshot() && (task == nullptr || task->has_job_finished());
}

}  // namespace weir
