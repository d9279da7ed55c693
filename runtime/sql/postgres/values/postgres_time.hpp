// Time zones as PostgreSQL names them, and conversions between instants and local times in microseconds.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include <weir/rows/calendar.hpp>
#include <weir/rows/time_zone.hpp>

namespace weir::sql {

/// zone := region | [letters] [sign] hours [':' minutes] west of Greenwich, as in POSIX
std::optional<rows::TimeZone> postgres_time_zone(const std::string& name);

inline std::int64_t local_micros(std::int64_t instant, const rows::TimeZone& zone) {
  return instant + zone.offset_ms(rows::floor_div(instant, 1000)) * 1000;
}

inline std::int64_t instant_micros(std::int64_t local, const rows::TimeZone& zone) {
  return zone.to_later_instant(rows::floor_div(local, 1000)) * 1000 + rows::floor_mod(local, 1000);
}

}  // namespace weir::sql
