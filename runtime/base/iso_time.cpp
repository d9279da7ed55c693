#include <weir/base/iso_time.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdlib>

namespace weir::civil {
namespace {

std::optional<int> take_year(TextInput& in, TimeDialect::Years years) {
  const bool is_java = years == TimeDialect::Years::Java;
  const bool is_negative = in.rest.starts_with('-');
  if (years == TimeDialect::Years::FourDigits || !in.take_one_of("+-")) return in.number(4, 4);
  const auto year = in.number(is_java && !is_negative ? 5 : 4, is_java ? 6 : 9);
  return year && is_negative ? -*year : year;
}

std::optional<std::int64_t> take_date(TextInput& in, const TimeDialect& dialect) {
  const auto field = [&] { return in.take('-') ? in.number(dialect.least_digits, 2).value_or(0) : 0; };
  const auto year = take_year(in, dialect.years);
  CivilDate date{year.value_or(0), field(), field()};
  if (!year || date.month < 1 || date.month > 12 || date.day < 1 || date.day > 31) return std::nullopt;
  if (dialect.missing_day == TimeDialect::MissingDay::Clamp) date.day = std::min(date.day, days_in_month(date.year, date.month));
  if (dialect.missing_day == TimeDialect::MissingDay::Reject && !is_valid(date)) return std::nullopt;
  return days_of(date);
}

/// Returns nanoseconds, which are 0 if there is no fraction.
std::optional<int> take_fraction(TextInput& in, TimeDialect::Fraction fraction) {
  using enum TimeDialect::Fraction;
  if (!in.take('.') && !(fraction == Exact && in.take(','))) return 0;
  const std::string_view digits = in.digits(fraction == Truncated ? std::string_view::npos : 9);
  while (fraction == Exact && in.take('0')) {}
  return digits.empty() && fraction != MayBeEmpty ? std::nullopt : std::optional(nanos_of_fraction(digits));
}

std::optional<ParsedTime> take_clock(TextInput& in, const TimeDialect& dialect) {
  using enum TimeDialect::Clock;
  const auto field = [&] { return std::int64_t{in.number(dialect.least_digits, dialect.clock == Unbounded ? 9 : 2).value_or(-1)}; };
  const std::int64_t hour = field();
  const std::int64_t minute = in.take(':') ? field() : -1;
  const bool has_seconds = in.take(':');
  const std::int64_t second = has_seconds ? field() : dialect.needs_seconds ? -1 : 0;
  const std::optional<int> nanos = has_seconds ? take_fraction(in, dialect.fraction) : 0;
  if (std::min({hour, minute, second}) < 0 || !nanos) return std::nullopt;
  const bool is_in_day = hour < 24 && minute < 60 && second < (dialect.clock == LeapSecond ? 61 : 60);
  const bool is_end_of_day = dialect.clock == EndOfDay && hour == 24 && minute + second + *nanos == 0;
  if (!is_in_day && !is_end_of_day && dialect.clock != Unbounded) return std::nullopt;
  return ParsedTime{(hour * 60 + minute) * 60 + second, *nanos};
}

}  // namespace

std::optional<int> take_offset(TextInput& in) {
  if (in.take_one_of("Zz")) return 0;
  TextInput ahead = in;
  const auto hours = ahead.take_one_of("+-") ? ahead.number(2, 2) : std::nullopt;
  if (!hours) return std::nullopt;
  if (TextInput colon = ahead; colon.take(':') && colon.digits_ahead(2) == 2) ahead = colon;
  const int minutes = ahead.number(2, 2).value_or(0);
  if (*hours > 23 || minutes > 59) return std::nullopt;
  const int sign = in.rest.starts_with('-') ? -1 : 1;
  in = ahead;
  return sign * (*hours * 60 + minutes) * 60;
}

std::optional<std::int64_t> parse_days(std::string_view text, const TimeDialect& dialect) {
  TextInput in{text};
  const auto days = take_date(in, dialect);
  return in.rest.empty() ? days : std::nullopt;
}

std::optional<ParsedTime> parse_clock(std::string_view text, const TimeDialect& dialect) {
  TextInput in{text};
  const auto clock = take_clock(in, dialect);
  return in.rest.empty() ? clock : std::nullopt;
}

std::optional<ParsedTime> parse_date_time(std::string_view text, const TimeDialect& dialect) {
  TextInput in{text};
  const auto days = take_date(in, dialect);
  if (!days) return std::nullopt;
  const bool has_clock = in.take_one_of(dialect.separators);
  std::optional<ParsedTime> time = has_clock ? take_clock(in, dialect) : ParsedTime{};
  if (!time || (!has_clock && dialect.needs_clock)) return std::nullopt;
  if (has_clock && dialect.offset != TimeDialect::Offset::None) time->seconds -= take_offset(in).value_or(0);
  if (!has_clock && dialect.offset == TimeDialect::Offset::AlsoAfterDate) in.take_one_of("Zz");
  time->seconds += *days * (kMsPerDay / kMsPerSecond);
  return in.rest.empty() ? time : std::nullopt;
}

char* write_date(char* to, std::int64_t days) {
  constexpr int kYearDigits = 10;  // of any 32-bit number
  const CivilDate date = date_of(days);
  const std::int32_t year = std::abs(date.year);
  if (date.year < 0 || year > 9999) *to++ = date.year < 0 ? '-' : '+';
  to = year > 9999 ? std::to_chars(to, to + kYearDigits, year).ptr : write_two_digits(write_two_digits(to, year / 100), year % 100);
  *to++ = '-';
  to = write_two_digits(to, date.month);
  *to++ = '-';
  return write_two_digits(to, date.day);
}

void append_padded(std::string& out, std::int64_t number, std::size_t width, char padding) {
  std::array<char, 20> room{};
  const std::string_view digits(room.data(), std::to_chars(room.begin(), room.end(), number).ptr);
  if (digits.size() < width) out.append(width - digits.size(), padding);
  out += digits;
}

void append_clock(std::string& out, std::int64_t seconds) {
  std::array<char, 6> rest{':', '0', '0', ':'};
  append_padded(out, seconds / 3600, 2);
  write_two_digits(&rest[1], std::abs(seconds / 60 % 60));
  write_two_digits(&rest[4], std::abs(seconds % 60));
  out.append(rest.data(), rest.size());
}

}  // namespace weir::civil
