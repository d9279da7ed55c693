// The wall clock can be set back or forward while a job runs, so a task has two clocks. Its monotonic clock equals the wall clock when the
// task starts, and ignores later steps. An operator's now(), wake_at() and on_processing_time() all use the same one:
//
//   monotonic clock   after use_monotonic_clock()   polling, pacing, flushing, idleness, retries, timeouts
//   wall clock        by default                    processing-time windows and timers, time to live
//
// A source often uses now() both for pacing and for timestamps. By default, its clock ignores steps back and is never behind the wall clock.
//
// A context without a task, as in a test, has only one clock. Call these functions on the task's thread.
#pragma once

#include <weir/base/time.hpp>

namespace weir {

class OperatorContext;

/// Call it in open(), before the first now(). Readings of this clock must not be stored, since the next task's clock may differ.
void use_monotonic_clock(OperatorContext& context);

/// The wall clock, whichever clock the operator uses. For timestamps that are emitted, stored, or compared with those of other systems.
ProcessingTime wall_time(const OperatorContext& context);

}  // namespace weir
