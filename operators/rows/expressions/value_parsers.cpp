// Parsers for the strings that CAST accepts. Flink parses each type by different, oddly lenient rules, which the grammars below describe.
#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <limits>

#include <weir/rows/calendar.hpp>
#include <weir/rows/characters.hpp>
#include <weir/rows/value_text.hpp>

namespace weir::rows {
namespace {

/// Reads a number with any whitespace around it. Returns -1 if there is none.
std::int32_t take_loose_number(TextInput& in) {
  const auto skip_whitespace = [&in] {
    while (!in.rest.empty() && static_cast<unsigned char>(in.rest.front()) <= ' ') in.rest.remove_prefix(1);
  };
  skip_whitespace();
  const std::int32_t value = in.number(1, 9).value_or(-1);
  skip_whitespace();
  return value;
}

/// real := [sign] ('NaN' | 'Infinity' | (decimal [exponent] | '0x' hexadecimal 'p' exponent) ['d' | 'f'])
template <class Real>
std::optional<Real> real_from(std::string_view text) {
  TextInput scanner{characters::trimmed(text)};
  const bool negative = !scanner.take('+') && scanner.take('-');
  std::string_view number = scanner.rest;
  if (number == "NaN") return std::numeric_limits<Real>::quiet_NaN();
  Real value = std::numeric_limits<Real>::infinity();
  if (number != "Infinity") {
    if (!number.empty() && (characters::lower(number.back()) == 'd' || characters::lower(number.back()) == 'f')) number.remove_suffix(1);
    if (number.empty() || !(characters::is_digit(number.front()) || number.front() == '.')) return std::nullopt;
    const bool hexadecimal = characters::starts_without_case(number, "0x") && number.find_first_of("pP") != std::string_view::npos;
    const char* const end = number.data() + number.size();
    const auto read = std::from_chars(number.data() + (hexadecimal ? 2 : 0), end, value,
                                      hexadecimal ? std::chars_format::hex : std::chars_format::general);
    if (read.ptr != end || read.ec == std::errc::invalid_argument) return std::nullopt;
    if (read.ec == std::errc::result_out_of_range) value = static_cast<Real>(std::strtod(std::string(number).c_str(), nullptr));
  }
  return negative ? -value : value;
}

}  // namespace

std::optional<bool> boolean_from(std::string_view text) {
  const auto is = [text](std::string_view word) { return text.size() == word.size() && characters::starts_without_case(text, word); };
  if (is("true") || is("t") || is("yes") || is("y") || is("1")) return true;
  if (is("false") || is("f") || is("no") || is("n") || is("0")) return false;
  return std::nullopt;
}

/// integer := ' '* [sign] (digits | [digits] '.' [digits]) ' '*
std::optional<std::int64_t> integer_from(std::string_view text) {
  while (text.starts_with(' ')) text.remove_prefix(1);
  while (text.ends_with(' ')) text.remove_suffix(1);
  TextInput scanner{text};
  const bool negative = !scanner.take('+') && scanner.take('-');
  if (scanner.rest.empty()) return std::nullopt;
  std::int64_t value = 0;
  for (const char digit : scanner.digits()) {
    if (__builtin_mul_overflow(value, 10, &value) || __builtin_add_overflow(value, negative ? '0' - digit : digit - '0', &value)) {
      return std::nullopt;
    }
  }
  if (scanner.take('.')) scanner.digits();
  return scanner.rest.empty() ? std::optional(value) : std::nullopt;
}

std::optional<double> double_from(std::string_view text) { return real_from<double>(text); }
std::optional<float> float_from(std::string_view text) { return real_from<float>(text); }

/// date := year ['-' month ['-' day]] [' ' anything]
std::optional<std::int32_t> date_from(std::string_view text) {
  if (!text.starts_with(' ')) text = text.substr(0, text.find(' '));
  TextInput scanner{text};
  CivilDate date{.year = take_loose_number(scanner)};
  if (scanner.take('-')) date.month = take_loose_number(scanner);
  if (scanner.take('-')) date.day = take_loose_number(scanner);
  if (!scanner.rest.empty() || date.year < 0 || date.year > 9999 || !is_valid(date)) return std::nullopt;
  return static_cast<std::int32_t>(days_of(date));
}

/// time := hours [':' minutes [':' seconds ['.' digits]]] [sign hours [':' minutes]]
/// A fraction is rounded to milliseconds, and an offset is added.
std::optional<std::int32_t> time_from(std::string_view text) {
  TextInput scanner{characters::trimmed(text)};
  const auto number_after = [&scanner](char before) { return scanner.take(before) ? take_loose_number(scanner) : 0; };
  std::int64_t hours = take_loose_number(scanner);
  std::int64_t minutes = number_after(':');
  const bool has_seconds = scanner.rest.starts_with(':');
  const std::int64_t seconds = number_after(':');
  const std::int32_t ms = has_seconds && scanner.take('.') ? (nanos_of_fraction(scanner.digits()) + 500'000) / 1'000'000 : 0;
  if (std::min(hours, minutes) < 0) return std::nullopt;
  if (const int sign = scanner.take('+') ? 1 : scanner.take('-') ? -1 : 0; sign != 0) {
    const std::int32_t offset_hours = take_loose_number(scanner);
    const std::int32_t offset_minutes = number_after(':');
    if (std::min(offset_hours, offset_minutes) < 0) return std::nullopt;
    hours += sign * offset_hours;
    minutes += sign * offset_minutes;
  }
  if (!scanner.rest.empty() || std::min({hours, minutes, seconds}) < 0 || hours > 23 || minutes > 59 || seconds > 59) return std::nullopt;
  return static_cast<std::int32_t>((hours * kMsPerHour + minutes * kMsPerMinute + seconds * kMsPerSecond + ms) % kMsPerDay);
}

std::optional<TimestampValue> timestamp_from(std::string_view text) {
  return text.starts_with("0000") ? std::nullopt : TimestampValue::of(civil::parse_date_time(text, civil::kCastDialect));
}

}  // namespace weir::rows
