// From a worker to the leader: a task waits for a checkpoint (dataflow/checkpoint_request.hpp). A leader of an older release ignores it, and
// the task waits for the job's interval.
#pragma once

#include <weir/wire/message.hpp>

namespace weir::wire {

struct CheckpointWanted {};
WEIR_LAZY_RECORD(CheckpointWanted);

/// The greatest CheckpointDemand of a worker's tasks.
struct WorkerDemand {
  std::uint64_t after = 0;
  std::uint8_t level = 0;
};
WEIR_LAZY_RECORD(WorkerDemand, after, level);

}  // namespace weir::wire
