// SQL's arithmetic with weeks and months, on the calendar of civil_date.hpp. It knows no time zones (see time_zone.hpp).
#pragma once

#include <algorithm>
#include <cstdint>

#include <weir/base/civil_date.hpp>

namespace weir::rows {

using civil::CivilDate, civil::date_of, civil::day_of_year, civil::days_in_month, civil::days_of, civil::is_valid, civil::iso_weekday;
using civil::floor_div, civil::floor_mod, civil::is_leap_year, civil::kMsPerDay, civil::kMsPerHour, civil::kMsPerMinute,
    civil::kMsPerSecond;

/// A week of ISO 8601 begins on Monday and belongs to the year of its Thursday.
constexpr std::int32_t iso_week_year(std::int64_t days) { return date_of(days + 4 - iso_weekday(days)).year; }
constexpr std::int32_t iso_week(std::int64_t days) { return (day_of_year(days + 4 - iso_weekday(days)) + 6) / 7; }

/// The same day of another month, or the last of that month if it is shorter: 31 January and a month is 28 February.
constexpr std::int64_t add_months_to_days(std::int64_t days, std::int64_t months) {
  const CivilDate from = date_of(days);
  const std::int64_t all = std::int64_t{from.year} * 12 + from.month - 1 + months;
  const auto year = static_cast<std::int32_t>(floor_div(all, 12));
  const auto month = static_cast<std::int32_t>(floor_mod(all, 12)) + 1;
  return days_of({.year = year, .month = month, .day = std::min(from.day, days_in_month(year, month))});
}

constexpr std::int64_t add_months_to_ms(std::int64_t ms, std::int64_t months) {
  const auto days = static_cast<std::uint64_t>(add_months_to_days(floor_div(ms, kMsPerDay), months));
  return static_cast<std::int64_t>(days * kMsPerDay + static_cast<std::uint64_t>(floor_mod(ms, kMsPerDay)));
}

/// The most months that can be added to the earlier time without passing the later; negative if `to_ms` is the earlier.
constexpr std::int64_t months_between(std::int64_t from_ms, std::int64_t to_ms) {
  const std::int64_t first = std::min(from_ms, to_ms);
  const std::int64_t last = std::max(from_ms, to_ms);
  const CivilDate a = date_of(floor_div(first, kMsPerDay));
  const CivilDate b = date_of(floor_div(last, kMsPerDay));
  std::int64_t months = (std::int64_t{b.year} - a.year) * 12 + b.month - a.month;
  if (add_months_to_ms(first, months) > last) --months;
  return from_ms <= to_ms ? months : -months;
}

}  // namespace weir::rows
