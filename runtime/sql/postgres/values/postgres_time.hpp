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
/// In a value, an abbreviation such as CET stands for a fixed offset, even where a region has the same name.
std::optional<rows::TimeZone> postgres_zone_or_abbreviation(const std::string& name);

/// Round microseconds to fractional digits of a second. A half is rounded away from zero, or from the year 2000.
std::int64_t rounded_duration(std::int64_t micros, std::int64_t digits);
std::int64_t rounded_timestamp(std::int64_t micros, std::int64_t digits);

inline int year_of_two_digits(int digits) { return digits + (digits < 70 ? 2000 : 1900); }

inline std::int64_t local_micros(std::int64_t instant, const rows::TimeZone& zone) {
  return instant + zone.offset_ms(rows::floor_div(instant, 1000)) * 1000;
}

inline std::int64_t instant_micros(std::int64_t local, const rows::TimeZone& zone) {
  return zone.to_later_instant(rows::floor_div(local, 1000)) * 1000 + rows::floor_mod(local, 1000);
}

}  // namespace weir::sql
