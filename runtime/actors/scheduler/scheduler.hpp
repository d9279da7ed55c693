// CAF's scheduler with a RunQueue in place of its own queues. On few cores one shared queue beats work stealing.
#pragma once

#include <caf/fwd.hpp>

namespace weir {

class RunQueue;

void use_run_queue(caf::actor_system_config& config);

/// Null for a system with another scheduler.
RunQueue* run_queue_of(caf::actor_system& system);

}  // namespace weir
