// Windows over a TIMESTAMP_LTZ are cut by the local clock, so a day may have 23 hours, but the watermark is an instant. A window is closed
// once the local clock will never read its last millisecond again: an hour that the clocks repeat is one window, closed after its second
// time. For windows over a TIMESTAMP the zone is UTC. One thread.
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
  /// The column window_time of a window with this local end.
  std::int64_t window_time(std::int64_t end_ms) { return clock_.to_instant(end_ms - 1); }
  /// A window is closed if its local end, less a millisecond, is at or before this. The ends of time stay what they are.
  std::int64_t closed_until(std::int64_t watermark_ms);

 private:
  ZoneClock clock_;
};

}  // namespace weir::rows
