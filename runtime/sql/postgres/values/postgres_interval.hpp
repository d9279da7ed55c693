// PostgreSQL's interval, which counts months, days and time separately. A value type. The functions throw rows::ValueError.
//
//   stored := span:8 months:4 days:4     big-endian with the sign bits inverted, so that the bytes sort by span
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include <weir/rows/datum.hpp>

namespace weir::sql {

inline constexpr std::int64_t kMicrosPerSecond = 1'000'000;
inline constexpr std::int64_t kMicrosPerMinute = 60 * kMicrosPerSecond;
inline constexpr std::int64_t kMicrosPerHour = 60 * kMicrosPerMinute;
inline constexpr std::int64_t kMicrosPerDay = 24 * kMicrosPerHour;

struct PostgresInterval {
  std::int64_t months = 0;
  std::int64_t days = 0;
  std::int64_t micros = 0;

  /// Reads a stored interval, or one of Flink's two interval types.
  static PostgresInterval of(const rows::Datum& value, const rows::DataType& type);
  /// Counts each 24 hours as a day.
  static PostgresInterval of_micros(std::int64_t micros) { return {0, micros / kMicrosPerDay, micros % kMicrosPerDay}; }
  /// Accepts `1 day 2.5 hours ago`, `1-2 3 04:05:06` and ISO 8601's `P1DT2H`.
  static PostgresInterval parse(std::string_view text);

  rows::Datum stored() const;
  std::string text() const;
  /// Its length in microseconds, with months of 30 days. Comparisons use it.
  std::int64_t span() const;

  PostgresInterval operator+(const PostgresInterval& other) const;
  PostgresInterval operator-() const { return {-months, -days, -micros}; }
  /// Multiplies by factor / divisor. Fractions of months become days, and fractions of days become time.
  PostgresInterval scaled(double factor, double divisor = 1) const;
};

/// Returns the singular name of a unit: "minute" for "Mins". Other words are returned in lower case.
std::string time_unit_named(std::string_view word);
/// The length of a unit from "microsecond" to "millennium".
PostgresInterval length_of_unit(std::string_view unit);

/// Appends a number with leading zeros.
void append_zero_padded(std::string& out, std::int64_t number, std::size_t digits);
/// Appends 04:05:06.7, for a time that is not negative.
void append_clock_time(std::string& out, std::int64_t micros);

}  // namespace weir::sql
