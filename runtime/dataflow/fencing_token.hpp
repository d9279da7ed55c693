// A job that is restored from object storage may still be running where it was taken for lost. That run is fenced at its next upload, but
// only if it can reach the store. A sink can fence it as well, by storing the highest epoch of each job with its commits.
#pragma once

#include <weir/dataflow/job_generation.hpp>
#include <weir/dataflow/task_services.hpp>

namespace weir {

struct FencingToken {
  std::string job = {};    // globally unique, and unchanged by restores; empty if the job uploads no checkpoints
  std::int64_t epoch = 0;  // the time of the last restore in milliseconds, raised above all earlier epochs; or 0

  JobGeneration generation = {};  // orders the restarts within one cluster
};

/// Call it within each on_complete(), since uploads can begin while the job runs.
inline FencingToken fencing_token(const OperatorContext& context) { return context.task_services().job().fencing_token(); }

/// Constant from open() on.
inline JobGeneration job_generation(const OperatorContext& context) { return fencing_token(context).generation; }

}  // namespace weir
