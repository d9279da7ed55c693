// Takes the parts of a time off the front of a text, for formats (time_pattern.hpp) and the common forms (common_times.hpp). The parsers of
// libc and cctz cannot serve: they do not say where in a line a time ends, and skip the names of zones.
//
// A function that returns false has consumed nothing. A value: to backtrack, keep a copy.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include <weir/base/iso_time.hpp>

namespace weir {

using civil::kMonthNames, civil::kWeekdayNames;

/// The parsed fields of a time, which are not validated yet.
struct WrittenTime {
  std::optional<int> year = {};
  std::optional<int> month = {};
  int day = 1;
  std::optional<int> day_of_year = {};
  int hour = 0;
  std::optional<bool> afternoon = {};  // where the hour is one of twelve
  int minute = 0;
  int second = 0;
  std::uint32_t nanoseconds = 0;
  std::optional<int> offset_seconds = {};
  std::string_view region = {};                 // Europe/Zurich
  std::string_view abbreviation = {};           // CEST
  std::optional<std::int64_t> since_1970 = {};  // seconds, in place of all but the fraction
};

struct TimeScan : TextInput {
  TimeScan(std::string_view text, const WrittenTime& found = {}) : TextInput{text}, time(found) {}

  WrittenTime time;

  /// Consumes one or more spaces or tabs.
  bool blanks();

  /// These match case-insensitively. Names may be abbreviated to three letters.
  bool month_name();
  bool weekday_name();
  bool half_of_day();
  /// The digits of a fraction; those beyond nanoseconds are dropped.
  bool fraction();
  /// The same after one of these marks.
  bool fraction_behind(std::string_view marks);
  /// Z, +02, +0200, +02:00.
  bool offset();
  /// CEST or Europe/Zurich.
  bool zone_name();

 private:
  std::optional<int> name_among(std::span<const std::string_view> names);
};

}  // namespace weir
