// The keywords that EXTRACT, FLOOR, TIMESTAMPADD and TIMESTAMPDIFF take as lengths of time.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include <weir/rows/calendar.hpp>

namespace weir::rows {

/// Has either milliseconds or months, or neither if there is no such unit.
struct TimeUnit {
  std::string_view name = {};
  std::int64_t ms = 0;
  std::int32_t months = 0;

  constexpr bool exists() const { return ms > 0 || months > 0; }
};

constexpr TimeUnit time_unit_named(std::string_view name) {
  constexpr std::array<TimeUnit, 12> kUnits{{{"MILLISECOND", 1},
                                             {"SECOND", kMsPerSecond},
                                             {"MINUTE", kMsPerMinute},
                                             {"HOUR", kMsPerHour},
                                             {"DAY", kMsPerDay},
                                             {"WEEK", 7 * kMsPerDay},
                                             {"MONTH", 0, 1},
                                             {"QUARTER", 0, 3},
                                             {"YEAR", 0, 12},
                                             {"DECADE", 0, 120},
                                             {"CENTURY", 0, 1200},
                                             {"MILLENNIUM", 0, 12000}}};
  for (const TimeUnit& unit : kUnits) {
    if (unit.name == name) return unit;
  }
  return {};
}

}  // namespace weir::rows
