#include <weir/lake/delta_values.hpp>

#include <algorithm>
#include <array>
#include <cmath>
#include <sstream>

#include <weir/base/hex.hpp>
#include <weir/connectors/number_text.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/record/calendar.hpp>

namespace weir::lake::delta {
namespace {

/// Spark writes the bytes themselves, and delta-rs a Unicode escape for each.
std::string binary_value(std::string_view text) {
  constexpr std::size_t kEscapeBytes = 6;
  std::string digits;
  for (std::size_t at = 0; at < text.size(); at += kEscapeBytes) {
    if (text.size() - at < kEscapeBytes || !text.substr(at).starts_with("\\u00")) return std::string(text);
    digits += text.substr(at + 4, 2);
  }
  return parse_hex(digits).value_or(std::string(text));
}

template <class Stored, class Parsed>
Scalar scalar_or_null(const Parsed& parsed) {
  return parsed ? Scalar(static_cast<Stored>(*parsed)) : Scalar();
}

}  // namespace

Scalar parse_value(const ParquetField& field, std::string_view text) {
  switch (field.type) {
    case ParquetType::Text: return std::string(text);
    case ParquetType::Bytes: return binary_value(text);
    case ParquetType::Float: return scalar_or_null<double>(number_from<float>(text));
    case ParquetType::Double: return scalar_or_null<double>(number_from<double>(text));
    case ParquetType::Decimal: return scalar_or_null<Int128>(parse_decimal(text, field.digits, Rounding::HalfAwayFromZero));
    case ParquetType::Boolean: {
      const std::string word = ascii::lowercase(text);
      return word == "true" || word == "false" ? Scalar(Int128{word == "true"}) : Scalar();
    }
    case ParquetType::Integer: {
      const auto number = number_from<std::int64_t>(text);
      const Int128 limit = Int128{1} << (field.bits - 1);
      return number && *number >= -limit && *number < limit ? Scalar(Int128{*number}) : Scalar();
    }
    case ParquetType::Date: {
      const auto date = parse_date(text);
      return date ? Scalar(Int128{date->days}) : Scalar();
    }
    case ParquetType::Timestamp: {
      const auto time = parse_timestamp(text);
      return time ? Scalar(in_unit(time->nanos(), 1, field.unit_ns)) : Scalar();
    }
    default: return {};
  }
}

std::string value_text(const ParquetField& field, const Scalar& value) {
  if (const auto* text = std::get_if<std::string>(&value)) return *text;
  if (const auto* real = std::get_if<double>(&value)) {
    if (!std::isfinite(*real)) return std::isnan(*real) ? "NaN" : *real < 0 ? "-Infinity" : "Infinity";
    std::array<char, 32> digits{};
    return {digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), *real).ptr};
  }
  const Int128 number = std::get<Int128>(value);
  if (field.type == ParquetType::Boolean) return number != 0 ? "true" : "false";
  if (field.type == ParquetType::Date) return weir::to_text(Date{static_cast<std::int32_t>(number)});
  std::string text;
  if (field.type == ParquetType::Timestamp) append_text(text, Timestamp::from_nanos(number * field.unit_ns));
  else append_decimal(text, {number, field.digits.scale});
  if (!field.is_utc && text.ends_with('Z')) text.pop_back();
  return text;
}

bool is_portable(const ParquetField& field, const Scalar& value) {
  constexpr std::int64_t kFirstDay = -719'162;  // 0001-01-01
  constexpr std::int64_t kLastDay = 2'932'896;  // 9999-12-31
  constexpr std::int64_t kDayNs = 86'400'000'000'000;
  if (const auto* real = std::get_if<double>(&value)) return std::isfinite(*real);
  const auto* count = std::get_if<Int128>(&value);
  if (count == nullptr) return std::holds_alternative<std::string>(value);
  if (field.type != ParquetType::Date && field.type != ParquetType::Timestamp) return true;
  const Int128 day = field.type == ParquetType::Date ? *count : in_unit(*count, field.unit_ns, kDayNs);
  return day >= kFirstDay && day <= kLastDay;
}

std::optional<std::int64_t> parse_interval_ms(std::string_view text) {
  using Unit = std::pair<std::string_view, double>;
  constexpr std::array kUnits{Unit{"week", 6048e5}, Unit{"day", 864e5},     Unit{"hour", 36e5},        Unit{"minute", 6e4},
                              Unit{"second", 1e3},  Unit{"millisecond", 1}, Unit{"microsecond", 1e-3}, Unit{"nanosecond", 1e-6}};
  constexpr double kForeverMs = 1e17;  // leaves room to add a time
  std::istringstream words(ascii::lowercase(text));
  std::optional<double> total;
  for (std::string number, name; words >> number;) {
    if (number == "interval" && !total) continue;
    if (!(words >> name)) return std::nullopt;
    if (name.ends_with('s')) name.pop_back();
    const auto unit = std::ranges::find(kUnits, std::string_view(name), &Unit::first);
    const double count = number_from<double>(number).value_or(-1);
    if (unit == kUnits.end() || !std::isfinite(count) || count < 0) return std::nullopt;
    total = total.value_or(0) + count * unit->second;
  }
  if (!total) return std::nullopt;
  return static_cast<std::int64_t>(std::min(*total, kForeverMs));
}

std::optional<std::string> z85_decoded(std::string_view text) {
  constexpr std::string_view kDigits = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.-:+=^!/*?&<>()[]{}@%$#";
  constexpr std::size_t kWordDigits = 5;
  if (text.size() % kWordDigits != 0 || text.find_first_not_of(kDigits) != std::string_view::npos) return std::nullopt;
  std::string bytes;
  for (; !text.empty(); text.remove_prefix(kWordDigits)) {
    std::uint64_t word = 0;
    for (const char digit : text.substr(0, kWordDigits)) word = word * kDigits.size() + kDigits.find(digit);
    if (word > UINT32_MAX) return std::nullopt;
    for (int shift = 24; shift >= 0; shift -= 8) bytes += static_cast<char>(word >> shift);
  }
  return bytes;
}

}  // namespace weir::lake::delta
