#include <weir/record/calendar.hpp>

#include <algorithm>
#include <limits>
#include <ostream>
#include <utility>

#include <weir/base/hash.hpp>
#include <weir/base/text.hpp>

namespace weir {
namespace {

constexpr std::int64_t kNanosOfMs = 1'000'000;
constexpr std::int64_t kNanosOfSecond = 1'000'000'000;
constexpr std::int64_t kMsOfDay = 86'400'000;

// The calendar repeats after an era. The years of std::chrono end at 32767, so it is asked about one era only.
constexpr std::int64_t kYearsOfEra = 400;
constexpr std::int64_t kDaysOfEra = 146'097;

/// The quotient rounded down, and the remainder, which is never negative.
template <class Number>
std::pair<Number, std::int64_t> divided_down(Number number, std::int64_t divisor) {
  const auto rest = static_cast<std::int64_t>(number % divisor);
  return rest < 0 ? std::pair(number / divisor - 1, rest + divisor) : std::pair(number / divisor, rest);
}

struct CivilDay {
  std::int64_t year = 0;
  int month = 0;
  int day = 0;
};

CivilDay civil_day(std::int64_t days) {
  const auto [eras, rest] = divided_down(days, kDaysOfEra);
  const std::chrono::year_month_day date{std::chrono::sys_days(std::chrono::days(rest))};
  return {static_cast<int>(date.year()) + eras * kYearsOfEra, static_cast<int>(static_cast<unsigned>(date.month())),
          static_cast<int>(static_cast<unsigned>(date.day()))};
}

std::optional<Date> date_of_civil(CivilDay civil) {
  if (civil.month < 1 || civil.month > 12 || civil.day < 1 || civil.day > 31) return std::nullopt;
  const auto [eras, year] = divided_down(civil.year, kYearsOfEra);
  const auto date = std::chrono::year(static_cast<int>(year)) / civil.month / civil.day;
  const std::int64_t days = std::chrono::sys_days(date).time_since_epoch().count() + eras * kDaysOfEra;
  if (!date.ok() || !std::in_range<std::int32_t>(days)) return std::nullopt;
  return Date{static_cast<std::int32_t>(days)};
}

/// Takes the parts of a date or a time from the front of a text. After the first part that is not there, nothing is whole.
class CalendarText {
 public:
  explicit CalendarText(std::string_view text) : rest_(text) {}

  std::string_view rest() const { return rest_; }
  bool failed() const { return failed_; }
  bool whole() const { return !failed_ && rest_.empty(); }

  bool take(char sign) {
    if (!rest_.starts_with(sign)) return false;
    rest_.remove_prefix(1);
    return true;
  }

  int two_digits() { return static_cast<int>(number(2, 2)); }
  int two_digits_after(char sign) {
    failed_ |= !take(sign);
    return two_digits();
  }

  std::int64_t year() {
    constexpr std::size_t kLongest = 9;  // digits of the years of EventTime
    if (take('-')) return -number(4, kLongest);
    return take('+') ? number(4, kLongest) : number(4, 4);
  }

  /// The digits behind the point, as nanoseconds.
  std::int64_t fraction() {
    const std::size_t before = rest_.size();
    std::int64_t nanos = number(1, 9);
    for (std::size_t digits = before - rest_.size(); digits < 9; ++digits) nanos *= 10;
    rest_.remove_prefix(std::min(rest_.find_first_not_of('0'), rest_.size()));
    failed_ |= at_digit();
    return nanos;
  }

 private:
  bool at_digit() const { return !rest_.empty() && rest_.front() >= '0' && rest_.front() <= '9'; }

  std::int64_t number(std::size_t least, std::size_t most) {
    std::int64_t value = 0;
    std::size_t count = 0;
    for (; count < most && at_digit(); ++count, rest_.remove_prefix(1)) value = value * 10 + (rest_.front() - '0');
    failed_ |= count < least;
    return value;
  }

  std::string_view rest_;
  bool failed_ = false;
};

void append_padded(std::string& out, std::int64_t number, std::size_t width) {
  const std::string digits = std::to_string(number);
  out.append(width - std::min(width, digits.size()), '0').append(digits);
}

void append_day(std::string& out, std::int64_t days) {
  const CivilDay civil = civil_day(days);
  if (civil.year < 0 || civil.year > 9999) out += civil.year < 0 ? '-' : '+';
  append_padded(out, civil.year < 0 ? -civil.year : civil.year, 4);
  append_padded(out += '-', civil.month, 2);
  append_padded(out += '-', civil.day, 2);
}

template <class T>
std::string calendar_text(T value) {
  std::string text;
  append_text(text, value);
  return text;
}

}  // namespace

Date Date::of(int year, int month, int day) {
  if (const auto date = date_of_civil({year, month, day})) return *date;
  throw PermanentFailure("there is no such date: year " + std::to_string(year) + ", month " + std::to_string(month) + ", day " +
                         std::to_string(day));
}

Date Date::of(EventTime time) {
  const std::int64_t count = divided_down(time.ms, kMsOfDay).first;
  if (!std::in_range<std::int32_t>(count)) throw PermanentFailure("a time is too far away to have a date: " + to_text(time));
  return {static_cast<std::int32_t>(count)};
}

int Date::year() const { return static_cast<int>(civil_day(days).year); }
int Date::month() const { return civil_day(days).month; }
int Date::day() const { return civil_day(days).day; }

Timestamp::Timestamp(Date date, TimeOfDay time) : Timestamp(from_nanos(Timestamp(date.event_time()).nanos() + time.nanos)) {}

Timestamp Timestamp::from_nanos(Int128 nanos) {
  const auto [ms, rest] = divided_down(nanos, kNanosOfMs);
  if (ms < EventTime::min().ms) return EventTime::min();
  if (ms >= EventTime::max().ms) return EventTime::max();
  Timestamp time(EventTime{static_cast<std::int64_t>(ms)});
  time.nanos_of_ms_ = rest;
  return time;
}

TimeOfDay Timestamp::time_of_day() const { return {divided_down(nanos(), kMsOfDay * kNanosOfMs).second}; }

std::chrono::nanoseconds operator-(Timestamp a, Timestamp b) {
  const Int128 between = a.nanos() - b.nanos();
  if (between == static_cast<std::int64_t>(between)) return std::chrono::nanoseconds(static_cast<std::int64_t>(between));
  throw PermanentFailure("two timestamps are too far apart to count the nanoseconds between them; subtract their event_time(): " +
                         to_text(a) + " and " + to_text(b));
}

std::uint64_t hash_timestamp(Timestamp time) {
  return hash_join(hash_integer(static_cast<std::uint64_t>(time.nanos())), static_cast<std::uint64_t>(time.nanos() >> 64));
}

std::optional<Date> parse_date(std::string_view text) {
  CalendarText in(text);
  const CivilDay civil{in.year(), in.two_digits_after('-'), in.two_digits_after('-')};
  return in.whole() ? date_of_civil(civil) : std::nullopt;
}

std::optional<TimeOfDay> parse_time_of_day(std::string_view text) {
  CalendarText in(text);
  const std::int64_t hour = in.two_digits();
  const std::int64_t minute = in.two_digits_after(':');
  const bool has_seconds = in.take(':');
  const std::int64_t second = has_seconds ? in.two_digits() : 0;
  const std::int64_t fraction = has_seconds && (in.take('.') || in.take(',')) ? in.fraction() : 0;
  const std::int64_t nanos = ((hour * 60 + minute) * 60 + second) * kNanosOfSecond + fraction;
  if (!in.whole() || minute > 59 || second > 59 || nanos > kMsOfDay * kNanosOfMs) return std::nullopt;
  return TimeOfDay{nanos};
}

std::optional<Timestamp> parse_timestamp(std::string_view text) {
  CalendarText in(text);
  const std::int64_t year = in.year();
  if (in.failed() || !in.rest().starts_with('-')) return std::nullopt;
  // parse_event_time gets the whole seconds, in a year that it knows; the fraction and the eras are added here.
  const std::int64_t eras = year < 0 || year > 9999 ? divided_down(year, kYearsOfEra).first : 0;
  std::string seconds;
  append_padded(seconds, year - eras * kYearsOfEra, 4);
  std::int64_t fraction = 0;
  const std::size_t point = in.rest().find_first_of(".,");
  seconds += in.rest().substr(0, point);
  if (point != std::string_view::npos) {
    CalendarText behind(in.rest().substr(point + 1));
    fraction = behind.fraction();
    if (behind.failed()) return std::nullopt;
    seconds.append(".0").append(behind.rest());
  }
  const auto time = parse_event_time(seconds);
  if (!time) return std::nullopt;
  const Int128 nanos = (Int128{eras} * kDaysOfEra * kMsOfDay + time->ms) * kNanosOfMs + fraction;
  const Timestamp read = Timestamp::from_nanos(nanos);
  return read.nanos() == nanos ? std::optional(read) : std::nullopt;
}

void append_text(std::string& out, Date date) { append_day(out, date.days); }

void append_text(std::string& out, TimeOfDay time) {
  auto [seconds, fraction] = divided_down(time.nanos, kNanosOfSecond);
  append_padded(out, seconds / 3600, 2);
  append_padded(out += ':', seconds / 60 % 60, 2);
  append_padded(out += ':', seconds % 60, 2);
  if (fraction == 0) return;
  std::size_t digits = 9;
  for (; fraction % 1000 == 0; digits -= 3) fraction /= 1000;
  append_padded(out += '.', fraction, digits);
}

void append_text(std::string& out, Timestamp time) {
  append_day(out, divided_down(time.event_time().ms, kMsOfDay).first);
  append_text(out += 'T', time.time_of_day());
  out += 'Z';
}

std::string to_text(Date date) { return calendar_text(date); }
std::string to_text(TimeOfDay time) { return calendar_text(time); }
std::string to_text(Timestamp time) { return calendar_text(time); }

std::ostream& operator<<(std::ostream& out, Date date) { return out << to_text(date); }
std::ostream& operator<<(std::ostream& out, TimeOfDay time) { return out << to_text(time); }
std::ostream& operator<<(std::ostream& out, Timestamp time) { return out << to_text(time); }

}  // namespace weir
