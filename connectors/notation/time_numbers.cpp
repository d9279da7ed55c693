#include <weir/connectors/time_numbers.hpp>

#include <charconv>
#include <chrono>
#include <cmath>
#include <utility>

#include <weir/base/civil_date.hpp>
#include <weir/connectors/format.hpp>
#include <weir/connectors/number_text.hpp>
#include <weir/connectors/time_rules.hpp>
#include <weir/encoding/text_scan.hpp>

namespace weir {
namespace {

constexpr std::int64_t kFirstSecond = 631'152'000;   // 1990: data that is older seldom counts seconds
constexpr std::int64_t kLastSecond = 4'102'444'800;  // 2100
constexpr std::int64_t kFirstDate = 1900'01'01;
constexpr std::int64_t kLastDate = 2100'12'31;

/// The number in pairs of digits: a date, then hours and minutes, then seconds, as far as there are any.
struct Digits {
  explicit Digits(std::int64_t number) : date(number) {
    constexpr std::int64_t kWithMinutes = 1000'00'00'00'00;
    constexpr std::int64_t kWithSeconds = 1000'00'00'00'00'00;
    if (date >= kWithSeconds) second = take_pair();
    if (date >= kWithMinutes) {
      minute = take_pair();
      hour = take_pair();
    }
  }
  std::int64_t take_pair() {
    const std::int64_t pair = date % 100;
    date /= 100;
    return pair;
  }
  std::optional<EventTime> time() const {
    if (date < 1'01'01 || date > 9999'12'31 || hour > 23 || minute > 59 || second > 59) return std::nullopt;
    const civil::CivilDate day{static_cast<int>(date / 100'00), static_cast<int>(date / 100 % 100), static_cast<int>(date % 100)};
    if (!is_valid(day)) return std::nullopt;
    return EventTime{(((days_of(day) * 24 + hour) * 60 + minute) * 60 + second) * 1000};
  }

  std::int64_t date;
  std::int64_t hour = 0;
  std::int64_t minute = 0;
  std::int64_t second = 0;
};

template <class Unit>
EventTime time_since_1970(std::int64_t number) {
  return EventTime{std::chrono::floor<std::chrono::milliseconds>(Unit(number)).count()};
}

/// The format of a date of digits that TimeUnit::Date does not read, if the number is one.
std::string_view likely_format(std::int64_t number) {
  const auto is_day = [](std::int64_t year, std::int64_t month, std::int64_t day) {
    return year >= 1900 && year <= 2100 && Digits(year * 100'00 + month * 100 + day).time().has_value();
  };
  const auto is_year_first = [&](std::int64_t date) { return is_day(2000 + date / 100'00, date / 100 % 100, date % 100); };
  if (number >= 10'00'00 && number <= 99'99'99) {
    if (is_year_first(number)) return "%y%m%d";
    if (number % 100 == 0) return {};  // rather a round count
    if (is_day(2000 + number % 100, number / 100 % 100, number / 100'00)) return "%d%m%y";
    if (is_day(2000 + number % 100, number / 100'00, number / 100 % 100)) return "%m%d%y";
  } else if (number >= 1'01'0000 && number <= 31'12'9999 && number % 100 != 0) {
    if (is_day(number % 1'0000, number / 1'0000 % 100, number / 100'0000)) return "%d%m%Y";
    if (is_day(number % 1'0000, number / 100'0000, number / 1'0000 % 100)) return "%m%d%Y";
  } else if (number >= 10'00'00'00'00'00 && number <= 99'99'99'99'99'99) {
    if (Digits(20'00'00'00'00'00'00 + number).time()) return "%y%m%d%H%M%S";
  }
  return {};
}

}  // namespace

std::optional<TimeUnit> likely_unit(std::int64_t number) {
  const Digits digits(number);
  if (digits.date >= kFirstDate && digits.date <= kLastDate && digits.time()) return TimeUnit::Date;
  const auto counts = [number](std::int64_t per_second) {
    return number >= kFirstSecond * per_second && number < kLastSecond * per_second;
  };
  if (counts(1)) return TimeUnit::Seconds;
  if (counts(1'000'000)) return TimeUnit::Microseconds;
  if (counts(1'000'000'000)) return TimeUnit::Nanoseconds;
  return std::nullopt;
}

std::string unit_advice(TimeUnit likely) {
  const auto advice = [](const char* what, const char* unit) {
    return std::string("; it looks like ") + what + ": set .time_unit = TimeUnit::" + unit;
  };
  switch (likely) {
    case TimeUnit::Seconds: return advice("seconds", "Seconds");
    case TimeUnit::Microseconds: return advice("microseconds", "Microseconds");
    case TimeUnit::Nanoseconds: return advice("nanoseconds", "Nanoseconds");
    case TimeUnit::Date: return advice("a date", "Date");
    case TimeUnit::Milliseconds: break;
  }
  return advice("milliseconds", "Milliseconds");
}

std::optional<EventTime> TimeNumbers::read_closely(std::int64_t number) {
  switch (unit_) {
    case TimeUnit::Milliseconds:
      doubt_ = likely_unit(number);
      doubted_format_ = doubt_ ? "" : likely_format(number);
      if (!doubted_format_.empty()) doubt_ = TimeUnit::Date;
      if (doubt_) return std::nullopt;
      settled_ = number > 0 && number < kFirstDate;  // a file that begins in the first hours of 1970 means the later ones, too
      return EventTime{number};
    case TimeUnit::Seconds: {
      std::int64_t ms = 0;
      return __builtin_mul_overflow(number, 1000, &ms) ? std::nullopt : std::optional(EventTime{ms});
    }
    case TimeUnit::Microseconds: return time_since_1970<std::chrono::microseconds>(number);
    case TimeUnit::Nanoseconds: return time_since_1970<std::chrono::nanoseconds>(number);
    case TimeUnit::Date: return Digits(number).time();
  }
  return std::nullopt;
}

std::optional<EventTime> TimeNumbers::read(double number) {
  doubt_.reset();
  constexpr double kMost = 9e15;  // up to here a double has every integer
  if (unit_ == TimeUnit::Seconds) number *= 1000;
  if (!(std::abs(number) <= kMost)) return std::nullopt;
  if (unit_ == TimeUnit::Seconds) return EventTime{std::llround(number)};
  const auto whole = static_cast<std::int64_t>(number);
  return static_cast<double>(whole) == number ? read(whole) : std::nullopt;
}

std::optional<EventTime> TimeNumbers::read(std::string_view text) {
  constexpr std::size_t kYear = 4;  // digits
  const bool date = text.size() > kYear && (text[kYear] == '-' || text[kYear] == '/');
  if (!date) {
    if (const auto whole = number_from<std::int64_t>(text)) return read(*whole);
    const char* const end = text.data() + text.size();
    double number = 0;  // without an exponent, which would have cost digits
    if (const auto [at, error] = std::from_chars(text.data(), end, number, std::chars_format::fixed); at == end && error == std::errc())
      return read(number);
  }
  doubt_.reset();
  if (const auto time = read_event_time(text)) return time;
  const auto usual = TimeRules().read(text);
  if (!usual) return std::nullopt;
  note(text, usual->change);
  return usual->instant.event_time();
}

std::string TimeNumbers::advice() const {
  if (doubted_format_.empty()) return unit_advice(*doubt_);
  return "; it looks like a date: set .notation = {.time_format = \"" + std::string(doubted_format_) + "\"} or a similar format";
}

void TimeNumbers::note(std::string_view text, ClockChange change) {
  if (change == ClockChange::None || std::exchange(has_noted_, true)) return;
  note_ = quoted_excerpt(text) +
          (change == ClockChange::Repeated
               ? " is in the hour that occurs twice when clocks are put back; such times are read as the first"
               : " is in the hour that is skipped when clocks are put forward; such times are read with the offset before it");
}

FormatWarning TimeNumbers::next_warning(const std::string& file) {
  if (note_.empty()) return {};
  return {file, std::exchange(note_, {}), FormatWarning::kClockChange};
}

}  // namespace weir
