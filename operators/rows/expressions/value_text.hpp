// Formats values as CAST(x AS STRING) does in Flink, and parses such strings. Thread-safe.
#pragma once

#include <cmath>
#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <weir/base/digits.hpp>
#include <weir/encoding/flink_times.hpp>
#include <weir/rows/time_zone.hpp>
#include <weir/rows/vector.hpp>

namespace weir::rows {

/// An entry of any type: TRUE, 4.90, 1.0E-4, 2025-05-06 08:00:26.500, [1, NULL], {a=1}, (1, a), NULL.
void append_value(std::string& out, const Vector& vector, std::size_t row, const DataType& type, ZoneClock& clock);
/// The same for occasional use: it searches the time zone's rules for each value.
void append_value(std::string& out, const Vector& vector, std::size_t row, const DataType& type, const TimeZone& zone);

/// As Java writes them: 100.0, 1.0E7, NaN, -Infinity.
void append_real(std::string& out, double value);
void append_real(std::string& out, float value);
/// The fast path, which writes in place, for a nonzero value that needs no exponent. Returns null for others. Needs kDigitsRoom + 2 bytes.
template <std::floating_point Real>
char* write_usual_real(char* to, Real value) {
  if (!(std::abs(value) >= static_cast<Real>(1e-3) && std::abs(value) < static_cast<Real>(1e7))) return nullptr;
  to = write_fixed(to, value);
  to[0] = '.';
  to[1] = '0';
  return to + (static_cast<Real>(static_cast<std::int32_t>(value)) == value ? 2 : 0);
}
void append_date(std::string& out, std::int64_t days);
/// Writes up to `precision` fractional digits, and at least one unless `precision` is 0.
void append_time(std::string& out, std::int32_t ms_of_day, int precision);

/// A timestamp of either storage type.
struct TimestampValue {
  std::int64_t ms = 0;
  std::int32_t nanos = 0;  // within the millisecond

  static TimestampValue of_nanos(Int128 nanos);
  static std::optional<TimestampValue> of(std::optional<civil::ParsedTime> time) {
    return time ? std::optional(TimestampValue{time->ms(), time->nanos % 1'000'000}) : std::nullopt;
  }
  Int128 all_nanos() const { return Int128{ms} * 1'000'000 + nanos; }
};
void append_timestamp(std::string& out, TimestampValue timestamp, int precision);

// Each returns nullopt for a string that CAST rejects.
std::optional<bool> boolean_from(std::string_view text);
/// Truncates a fraction.
std::optional<std::int64_t> integer_from(std::string_view text);
std::optional<double> double_from(std::string_view text);
std::optional<float> float_from(std::string_view text);
std::optional<std::int32_t> date_from(std::string_view text);
std::optional<std::int32_t> time_from(std::string_view text);
std::optional<TimestampValue> timestamp_from(std::string_view text);

}  // namespace weir::rows
