#include <weir/record/calendar.hpp>

#include <array>
#include <ostream>
#include <utility>

#include <weir/base/hash.hpp>
#include <weir/base/iso_time.hpp>

namespace weir {
namespace {

constexpr std::int64_t kNanosOfMs = 1'000'000;
constexpr std::int64_t kNanosOfSecond = 1'000'000'000;

constexpr civil::TimeDialect kTimeOfDayDialect{.clock = civil::TimeDialect::Clock::EndOfDay,
                                               .fraction = civil::TimeDialect::Fraction::Exact};
constexpr civil::TimeDialect kTimestampDialect{.years = civil::TimeDialect::Years::Expanded,
                                               .separators = "T ",
                                               .clock = civil::TimeDialect::Clock::LeapSecond,
                                               .fraction = civil::TimeDialect::Fraction::Exact,
                                               .offset = civil::TimeDialect::Offset::AlsoAfterDate};

/// The quotient rounded down, and the remainder, which is never negative.
template <class Number>
std::pair<Number, std::int64_t> divided_down(Number number, std::int64_t divisor) {
  const auto rest = static_cast<std::int64_t>(number % divisor);
  return rest < 0 ? std::pair(number / divisor - 1, rest + divisor) : std::pair(number / divisor, rest);
}

std::optional<Date> date_of_days(std::optional<std::int64_t> days) {
  return days && std::in_range<std::int32_t>(*days) ? std::optional(Date{static_cast<std::int32_t>(*days)}) : std::nullopt;
}

void append_day(std::string& out, std::int64_t days) {
  std::array<char, 20> text{};
  out += std::string_view(text.data(), civil::write_date(text.data(), days));
}

template <class T>
std::string calendar_text(T value) {
  std::string text;
  append_text(text, value);
  return text;
}

}  // namespace

Date Date::of(int year, int month, int day) {
  if (const civil::CivilDate parts{year, month, day}; is_valid(parts)) {
    if (const auto date = date_of_days(days_of(parts))) return *date;
  }
  throw PermanentFailure("there is no such date: year " + std::to_string(year) + ", month " + std::to_string(month) + ", day " +
                         std::to_string(day));
}

Date Date::of(EventTime time) {
  const std::int64_t count = divided_down(time.ms, civil::kMsPerDay).first;
  if (!std::in_range<std::int32_t>(count)) throw PermanentFailure("a time is too far away to have a date: " + to_text(time));
  return {static_cast<std::int32_t>(count)};
}

int Date::year() const { return civil::date_of(days).year; }
int Date::month() const { return civil::date_of(days).month; }
int Date::day() const { return civil::date_of(days).day; }

Timestamp::Timestamp(Date date, TimeOfDay time) : Timestamp(from_nanos(Timestamp(date.event_time()).nanos() + time.nanos)) {}

Timestamp Timestamp::from_nanos(Int128 nanos) {
  const auto [ms, rest] = divided_down(nanos, kNanosOfMs);
  if (ms < EventTime::min().ms) return EventTime::min();
  if (ms >= EventTime::max().ms) return EventTime::max();
  Timestamp time(EventTime{static_cast<std::int64_t>(ms)});
  time.nanos_of_ms_ = rest;
  return time;
}

TimeOfDay Timestamp::time_of_day() const { return {divided_down(nanos(), civil::kMsPerDay * kNanosOfMs).second}; }

std::chrono::nanoseconds operator-(Timestamp a, Timestamp b) {
  const Int128 between = a.nanos() - b.nanos();
  if (between == static_cast<std::int64_t>(between)) return std::chrono::nanoseconds(static_cast<std::int64_t>(between));
  throw PermanentFailure("two timestamps are too far apart to count the nanoseconds between them; subtract their event_time(): " +
                         to_text(a) + " and " + to_text(b));
}

std::uint64_t hash_timestamp(Timestamp time) {
  return hash_join(hash_integer(static_cast<std::uint64_t>(time.nanos())), static_cast<std::uint64_t>(time.nanos() >> 64));
}

std::optional<Date> parse_date(std::string_view text) { return date_of_days(civil::parse_days(text, kTimestampDialect)); }

std::optional<TimeOfDay> parse_time_of_day(std::string_view text) {
  const auto time = civil::parse_clock(text, kTimeOfDayDialect);
  return time ? std::optional(TimeOfDay{time->seconds * kNanosOfSecond + time->nanos}) : std::nullopt;
}

std::optional<Timestamp> parse_timestamp(std::string_view text) {
  const auto time = civil::parse_date_time(text, kTimestampDialect);
  if (!time) return std::nullopt;
  const Int128 nanos = Int128{time->seconds} * kNanosOfSecond + time->nanos;
  const Timestamp read = Timestamp::from_nanos(nanos);
  return read.nanos() == nanos ? std::optional(read) : std::nullopt;
}

void append_text(std::string& out, Date date) { append_day(out, date.days); }

void append_text(std::string& out, TimeOfDay time) {
  auto [seconds, fraction] = divided_down(time.nanos, kNanosOfSecond);
  civil::append_clock(out, seconds);
  if (fraction == 0) return;
  std::size_t digits = 9;
  for (; fraction % 1000 == 0; digits -= 3) fraction /= 1000;
  civil::append_padded(out += '.', fraction, digits);
}

void append_text(std::string& out, Timestamp time) {
  append_day(out, divided_down(time.event_time().ms, civil::kMsPerDay).first);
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
