// The texts that CAST takes. Flink reads each type by other rules, and is lenient in odd ways; the grammars say how.
#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <limits>

#include <weir/rows/calendar.hpp>
#include <weir/rows/characters.hpp>
#include <weir/rows/value_text.hpp>

namespace weir::rows {
namespace {

/// Takes pieces off the front of a text.
class ValueScanner {
 public:
  explicit ValueScanner(std::string_view text) : rest_(text) {}

  bool at_end() const { return rest_.empty(); }
  std::string_view rest() const { return rest_; }

  bool take(char c) {
    if (!rest_.starts_with(c)) return false;
    rest_.remove_prefix(1);
    return true;
  }

  std::string_view take_digits() {
    const auto count = static_cast<std::size_t>(std::ranges::find_if_not(rest_, characters::is_digit) - rest_.begin());
    const std::string_view digits = rest_.substr(0, count);
    rest_.remove_prefix(count);
    return digits;
  }

  /// -1 unless there are `least` to `most` digits, which is at most 9.
  std::int32_t take_number(std::size_t least, std::size_t most) {
    const std::string_view digits = take_digits();
    if (digits.size() < least || digits.size() > most) return -1;
    std::int32_t value = 0;
    for (const char digit : digits) value = value * 10 + (digit - '0');
    return value;
  }

  /// Digits between any blanks.
  std::int32_t take_loose_number() {
    skip_blanks();
    const std::int32_t value = take_number(1, 9);
    skip_blanks();
    return value;
  }

 private:
  void skip_blanks() {
    while (!rest_.empty() && static_cast<unsigned char>(rest_.front()) <= ' ') rest_.remove_prefix(1);
  }

  std::string_view rest_;
};

/// The first `count` digits behind a point.
std::int32_t fraction_from(std::string_view digits, std::size_t count) {
  std::int32_t value = 0;
  for (std::size_t i = 0; i < count; ++i) value = value * 10 + (i < digits.size() ? digits[i] - '0' : 0);
  return value;
}

/// real := [sign] ('NaN' | 'Infinity' | (decimal [exponent] | '0x' hexadecimal 'p' exponent) ['d' | 'f'])
template <class Real>
std::optional<Real> real_from(std::string_view text) {
  ValueScanner scanner(characters::trimmed(text));
  const bool negative = !scanner.take('+') && scanner.take('-');
  std::string_view number = scanner.rest();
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
  ValueScanner scanner(text);
  const bool negative = !scanner.take('+') && scanner.take('-');
  if (scanner.at_end()) return std::nullopt;
  std::int64_t value = 0;
  for (const char digit : scanner.take_digits()) {
    if (__builtin_mul_overflow(value, 10, &value) || __builtin_add_overflow(value, negative ? '0' - digit : digit - '0', &value)) {
      return std::nullopt;
    }
  }
  if (scanner.take('.')) scanner.take_digits();
  return scanner.at_end() ? std::optional(value) : std::nullopt;
}

std::optional<double> double_from(std::string_view text) { return real_from<double>(text); }
std::optional<float> float_from(std::string_view text) { return real_from<float>(text); }

/// date := year ['-' month ['-' day]] [' ' anything]
std::optional<std::int32_t> date_from(std::string_view text) {
  if (!text.starts_with(' ')) text = text.substr(0, text.find(' '));
  ValueScanner scanner(text);
  CivilDate date{.year = scanner.take_loose_number()};
  if (scanner.take('-')) date.month = scanner.take_loose_number();
  if (scanner.take('-')) date.day = scanner.take_loose_number();
  if (!scanner.at_end() || date.year < 0 || date.year > 9999 || !is_valid(date)) return std::nullopt;
  return static_cast<std::int32_t>(days_of(date));
}

/// time := hours [':' minutes [':' seconds ['.' digits]]] [sign hours [':' minutes]]
/// A fraction is rounded to milliseconds, and an offset is added.
std::optional<std::int32_t> time_from(std::string_view text) {
  ValueScanner scanner(characters::trimmed(text));
  const auto number_after = [&scanner](char before) { return scanner.take(before) ? scanner.take_loose_number() : 0; };
  std::int64_t hours = scanner.take_loose_number();
  std::int64_t minutes = number_after(':');
  const bool has_seconds = scanner.rest().starts_with(':');
  const std::int64_t seconds = number_after(':');
  const std::int32_t ms = has_seconds && scanner.take('.') ? (fraction_from(scanner.take_digits(), 4) + 5) / 10 : 0;
  if (std::min(hours, minutes) < 0) return std::nullopt;
  if (const int sign = scanner.take('+') ? 1 : scanner.take('-') ? -1 : 0; sign != 0) {
    const std::int32_t offset_hours = scanner.take_loose_number();
    const std::int32_t offset_minutes = number_after(':');
    if (std::min(offset_hours, offset_minutes) < 0) return std::nullopt;
    hours += sign * offset_hours;
    minutes += sign * offset_minutes;
  }
  if (!scanner.at_end() || std::min({hours, minutes, seconds}) < 0 || hours > 23 || minutes > 59 || seconds > 59) return std::nullopt;
  return static_cast<std::int32_t>((hours * kMsPerHour + minutes * kMsPerMinute + seconds * kMsPerSecond + ms) % kMsPerDay);
}

/// timestamp := yyyy '-' M[M] '-' d[d] [' ' H[H] ':' m[m] ':' s[s] ['.' up to 9 digits]]
/// A day up to the 31st that the month lacks is its last day, and 24:00:00 is the next midnight.
std::optional<Moment> timestamp_from(std::string_view text) {
  ValueScanner scanner(text);
  const auto two_digits_after = [&scanner](char before) { return scanner.take(before) ? scanner.take_number(1, 2) : -1; };
  CivilDate date{.year = scanner.take_number(4, 4)};
  date.month = two_digits_after('-');
  date.day = two_digits_after('-');
  if (date.year < 1 || date.month < 1 || date.month > 12 || date.day < 1 || date.day > 31) return std::nullopt;
  date.day = std::min(date.day, days_in_month(date.year, date.month));
  if (scanner.at_end()) return Moment{days_of(date) * kMsPerDay};
  const std::int32_t hours = two_digits_after(' ');
  const std::int32_t minutes = two_digits_after(':');
  const std::int32_t seconds = two_digits_after(':');
  const std::string_view fraction = scanner.take('.') ? scanner.take_digits() : "";
  if (!scanner.at_end() || fraction.size() > 9 || std::min({hours, minutes, seconds}) < 0 || minutes > 59 || seconds > 59)
    return std::nullopt;
  const std::int32_t nanos = fraction_from(fraction, 9);
  if (hours > 24 || (hours == 24 && minutes + seconds + nanos > 0)) return std::nullopt;
  const std::int64_t ms = hours * kMsPerHour + minutes * kMsPerMinute + seconds * kMsPerSecond + nanos / 1'000'000;
  return Moment{days_of(date) * kMsPerDay + ms, nanos % 1'000'000};
}

}  // namespace weir::rows
