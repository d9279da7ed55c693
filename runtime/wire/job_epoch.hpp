// From the leader to the workers of a job that uploads its checkpoints: the fields of dataflow/fencing_token.hpp. A node of Weir 0.21 or
// earlier ignores it, and its sinks are not fenced.
#pragma once

#include <weir/wire/message.hpp>

namespace weir::wire {

struct JobEpoch {
  std::string job;
  std::int64_t epoch = 0;
};
WEIR_LAZY_RECORD(JobEpoch, job, epoch);

}  // namespace weir::wire
