// The time for which a barrier waits for alignment before it overtakes queued records.
#pragma once

#include <weir/base/time.hpp>

namespace weir {

/// Several times the work that a channel normally holds, so that only backpressure makes a checkpoint unaligned.
inline constexpr Duration kDefaultAlignmentLimit{1000};

}  // namespace weir
