#include <weir/sql/postgres_output.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include <weir/rows/value_text.hpp>

namespace weir::sql {
namespace {

/// The shortest digits that read back as the same value, with an exponent only for very small and very large ones.
template <class Real>
std::string real_text(Real value) {
  constexpr auto kLeastFixed = static_cast<Real>(1e-4);
  constexpr auto kBeyondFixed = static_cast<Real>(std::is_same_v<Real, float> ? 1e6 : 1e15);
  const bool is_fixed = value == 0 || (std::abs(value) >= kLeastFixed && std::abs(value) < kBeyondFixed);
  std::array<char, 32> text{};
  const auto format = is_fixed ? std::chars_format::fixed : std::chars_format::scientific;
  return {text.data(), std::to_chars(text.data(), text.data() + text.size(), value, format).ptr};
}

/// Formats an instant as local time with its offset from UTC.
std::string zoned_text(const std::string& utc, int precision, const rows::TimeZone& zone) {
  const std::optional<rows::TimestampValue> timestamp = rows::timestamp_from(utc);
  if (!timestamp) return utc + "+00";  // its year has more than four digits
  const std::int64_t offset_ms = zone.offset_ms(timestamp->ms);
  std::string text;
  rows::append_timestamp(text, {timestamp->ms + offset_ms, timestamp->nanos}, std::min(precision, 6));
  text += offset_ms < 0 ? '-' : '+';
  rows::append_time(text, static_cast<std::int32_t>(std::abs(offset_ms)), 0);
  while (text.ends_with(":00")) text.resize(text.size() - 3);
  return text;
}

}  // namespace

std::string postgres_output(const std::string& text, const rows::DataType& type, const rows::TimeZone& zone) {
  using enum rows::TypeId;
  if (type.is_real() && (text == "NaN" || text.ends_with("Infinity"))) return text;
  switch (type.id) {
    case Boolean: return text == "TRUE" ? "t" : "f";
    case Float: return real_text(rows::float_from(text).value_or(0));
    case Double: return real_text(rows::double_from(text).value_or(0));
    case Timestamp: return text.substr(0, std::min(text.find('.'), text.size()) + 7);
    case TimestampLtz: return zoned_text(text, type.precision, zone);
    default: return text;
  }
}

}  // namespace weir::sql
