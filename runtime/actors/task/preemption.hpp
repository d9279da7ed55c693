// On a machine that is short of processor time, a step may take long only because its thread was preempted. Smaller batches would not
// shorten it, and would cost more. Time for which user code sleeps does count, so processor time alone is not the measure either.
#pragma once

#include <cstdint>

namespace weir {

/// Returns the time for which this thread was preempted since its previous call, or 0 if it has slept meanwhile. `now_ns` is a reading of
/// the steady clock. Asks the kernel at most once in two milliseconds.
std::int64_t take_thread_preemption_ns(std::int64_t now_ns);

}  // namespace weir
