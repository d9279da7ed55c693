// Windows over a TIMESTAMP_LTZ follow local time, so a day may have 23 hours, while the watermark is an instant. A window is closed once
// local time can never reach its last millisecond again. An hour that repeats when the clocks go back is therefore one window, which closes
// after its second occurrence. For windows over a TIMESTAMP the zone is UTC. Not thread-safe.
#pragma once

#include <cstdint>
#include <utility>

#include <weir/rows/time_zone.hpp>

namespace weir::rows {

class WindowClock {
 public:
  explicit WindowClock(TimeZone zone = {}) : clock_(std::move(zone)) {}

  const TimeZone& zone() const { return clock_.zone(); }
  std::int64_t to_local(std::int64_t instant_ms) { return clock_.to_local(instant_ms); }
  /// Returns the window_time of a window with this local end.
  std::int64_t window_time(std::int64_t end_ms) { return clock_.to_instant(end_ms - 1); }
  /// A window is closed if its local end minus 1 ms is at or before the returned time. The minimum and maximum watermarks map to
  /// themselves.
  std::int64_t closed_until(std::int64_t watermark_ms);

 private:
  ZoneClock clock_;
};

}  // namespace weir::rows
