#include <weir/rows/window_clock.hpp>

#include <weir/base/time.hpp>

namespace weir::rows {

std::int64_t WindowClock::closed_until(std::int64_t watermark_ms) {
  if (watermark_ms == EventTime::max().ms || watermark_ms == EventTime::min().ms) return watermark_ms;
  const std::int64_t local = to_local(watermark_ms);
  if (zone().is_fixed()) return local;
  std::int64_t after = zone().to_later_instant(local);
  if (after <= watermark_ms) return local;
  // The clocks go back between these two instants. Binary search finds the transition, from which local times repeat.
  for (std::int64_t before = watermark_ms; after - before > 1;) {
    const std::int64_t middle = before + (after - before) / 2;
    (zone().offset_ms(middle) == local - watermark_ms ? before : after) = middle;
  }
  return zone().to_local(after) - 1;
}

}  // namespace weir::rows
