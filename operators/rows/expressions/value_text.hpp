// Values as the text that CAST(x AS STRING) gives in Flink, and such texts as values. Any thread.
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
/// The same, where values are few: it searches the zone's rules for each.
void append_value(std::string& out, const Vector& vector, std::size_t row, const DataType& type, const TimeZone& zone);

/// As Java writes them: 100.0, 1.0E7, NaN, -Infinity.
void append_real(std::string& out, double value);
void append_real(std::string& out, float value);
/// The same without a copy, for a value that needs no exponent and is not zero; otherwise null. Needs kDigitsRoom + 2 bytes.
template <std::floating_point Real>
char* write_usual_real(char* to, Real value) {
  if (!(std::abs(value) >= static_cast<Real>(1e-3) && std::abs(value) < static_cast<Real>(1e7))) return nullptr;
  to = write_fixed(to, value);
  to[0] = '.';
  to[1] = '0';
  return to + (static_cast<Real>(static_cast<std::int32_t>(value)) == value ? 2 : 0);
}
void append_date(std::string& out, std::int64_t days);
/// With up to `precision` digits of the second, and at least one unless that is 0.
void append_time(std::string& out, std::int32_t ms_of_day, int precision);

/// A timestamp of either storage.
struct Moment {
  std::int64_t ms = 0;
  std::int32_t nanos = 0;  // of the millisecond

  static Moment of_nanos(Int128 nanos);
  static std::optional<Moment> of(std::optional<civil::ParsedTime> time) {
    return time ? std::optional(Moment{time->ms(), time->nanos % 1'000'000}) : std::nullopt;
  }
  Int128 all_nanos() const { return Int128{ms} * 1'000'000 + nanos; }
};
void append_timestamp(std::string& out, Moment moment, int precision);

// Each is empty for a text that CAST does not take.
std::optional<bool> boolean_from(std::string_view text);
/// Cuts off a fraction.
std::optional<std::int64_t> integer_from(std::string_view text);
std::optional<double> double_from(std::string_view text);
std::optional<float> float_from(std::string_view text);
std::optional<std::int32_t> date_from(std::string_view text);
std::optional<std::int32_t> time_from(std::string_view text);
std::optional<Moment> timestamp_from(std::string_view text);

}  // namespace weir::rows
