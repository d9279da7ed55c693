// A job takes a last checkpoint both when it finishes and when it is stopped. The end of a sink's own input does not tell the two apart,
// because other parts of the job may still have input to read. A sink that replaces data must wait until the whole job has finished.
#pragma once

#include <weir/dataflow/task_services.hpp>

namespace weir {

/// Within before_snapshot(): whether the job ends with this checkpoint, and a job that is restored from it has nothing left to read.
inline bool finishes_job(const OperatorContext& context) {
  return context.last_snapshot() && context.task_services().job().has_job_finished();
}

}  // namespace weir
