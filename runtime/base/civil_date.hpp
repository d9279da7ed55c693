// The proleptic Gregorian calendar: converts between days since 1970-01-01 and years, months and days. Unlike std::chrono, whose years end
// at 32767, it covers the whole range of EventTime.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace weir::civil {

inline constexpr std::array<std::string_view, 12> kMonthNames{"January", "February", "March",     "April",   "May",      "June",
                                                              "July",    "August",   "September", "October", "November", "December"};
inline constexpr std::array<std::string_view, 7> kWeekdayNames{"Sunday",   "Monday", "Tuesday", "Wednesday",
                                                               "Thursday", "Friday", "Saturday"};

inline constexpr std::int64_t kMsPerSecond = 1000;
inline constexpr std::int64_t kMsPerMinute = 60 * kMsPerSecond;
inline constexpr std::int64_t kMsPerHour = 60 * kMsPerMinute;
inline constexpr std::int64_t kMsPerDay = 24 * kMsPerHour;

/// Division that rounds down, as times before 1970 need it. The divisor is positive.
constexpr std::int64_t floor_div(std::int64_t a, std::int64_t b) { return a / b - (a % b < 0 ? 1 : 0); }
constexpr std::int64_t floor_mod(std::int64_t a, std::int64_t b) { return a % b + (a % b < 0 ? b : 0); }

struct CivilDate {
  std::int32_t year = 1970;
  std::int32_t month = 1;  ///< 1 to 12
  std::int32_t day = 1;    ///< 1 to 31
  friend constexpr bool operator==(CivilDate, CivilDate) = default;
};

constexpr bool is_leap_year(std::int64_t year) { return year % 4 == 0 && (year % 100 != 0 || year % 400 == 0); }

constexpr std::int32_t days_in_month(std::int64_t year, std::int32_t month) {
  if (month == 2) return is_leap_year(year) ? 29 : 28;
  return month == 4 || month == 6 || month == 9 || month == 11 ? 30 : 31;
}

constexpr bool is_valid(CivilDate date) {
  return date.month >= 1 && date.month <= 12 && date.day >= 1 && date.day <= days_in_month(date.year, date.month);
}

/// Days since 1970-01-01. A day beyond the month's end counts on into the next. This and date_of follow Howard Hinnant's
/// "chrono-Compatible Low-Level Date Algorithms": years begin in March, and 400 of them have 146097 days.
constexpr std::int64_t days_of(CivilDate date) {
  const std::int64_t year = std::int64_t{date.year} - (date.month <= 2 ? 1 : 0);
  const std::int64_t in_era = floor_mod(year, 400);
  const std::int64_t in_year = (153 * ((date.month + 9) % 12) + 2) / 5 + date.day - 1;
  return floor_div(year, 400) * 146097 + in_era * 365 + in_era / 4 - in_era / 100 + in_year - 719468;
}

constexpr CivilDate date_of(std::int64_t days) {
  const std::int64_t era = floor_div(days + 719468, 146097);
  const auto in_era = static_cast<std::uint32_t>(days + 719468 - era * 146097);
  const std::uint32_t year = (in_era - in_era / 1460 + in_era / 36524 - in_era / 146096) / 365;
  const std::uint32_t in_year = in_era - (365 * year + year / 4 - year / 100);
  const std::uint32_t from_march = (5 * in_year + 2) / 153;
  return {.year = static_cast<std::int32_t>(era * 400 + year + (from_march >= 10 ? 1 : 0)),
          .month = static_cast<std::int32_t>((from_march + 2) % 12 + 1),
          .day = static_cast<std::int32_t>(in_year - (153 * from_march + 2) / 5 + 1)};
}

/// Monday is 1 and Sunday 7.
constexpr std::int32_t iso_weekday(std::int64_t days) { return static_cast<std::int32_t>(floor_mod(days + 3, 7)) + 1; }

/// 1 January is 1.
constexpr std::int32_t day_of_year(std::int64_t days) {
  return static_cast<std::int32_t>(days - days_of({.year = date_of(days).year})) + 1;
}

}  // namespace weir::civil
