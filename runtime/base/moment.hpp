// Converts times of the steady clock, by which durations are measured, to the wall clock times that users see.
#pragma once

#include <cstdint>

#include <weir/base/time.hpp>

namespace weir {

/// One point in time, by both the steady clock and the wall clock.
struct Moment {
  ProcessingTime steady;
  std::int64_t wall_ms = 0;

  std::int64_t wall_ms_of(ProcessingTime other) const { return wall_ms + (other - steady).count(); }
};

}  // namespace weir
