// From a worker to the leader: a task waits for a checkpoint (dataflow/checkpoint_request.hpp). A leader of an older release ignores it, and
// the task waits for the job's interval.
#pragma once

#include <weir/wire/message.hpp>

namespace weir::wire {

struct CheckpointWanted {};
WEIR_LAZY_RECORD(CheckpointWanted);

}  // namespace weir::wire
