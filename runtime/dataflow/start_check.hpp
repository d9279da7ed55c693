// A run that replaces stored state, or takes a checkpoint directory from a running process, first asks its sources and sinks whether they
// could start. Opening them would not do, because that fences writers, takes sessions over and deletes leftovers.
//
// check_start() is called on an instance that is never opened. It may block, must change nothing on a server, and must not disturb a job
// that still runs. It throws what the start would: Failure if waiting may help, and otherwise PermanentFailure.
#pragma once

#include <cstdint>

namespace weir {

class OperatorContext;

struct StartCheck {
  enum class Kind : std::uint8_t {
    Fresh,     // the job starts now, without state
    Restored,  // it starts now, and may no longer need input that it has read
    Deferred,  // other steps of its script come first, and may create its tables
  };

  OperatorContext& context;  // has no state and no task
  Kind kind;
};

}  // namespace weir
