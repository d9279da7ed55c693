#include <weir/tables/time_texts.hpp>

#include <algorithm>
#include <charconv>
#include <limits>

#include <weir/connectors/time_scan.hpp>

namespace weir::rows {
namespace {

constexpr std::int64_t kNanosPerMs = 1'000'000;

/// Years of more than four digits have a sign. The day may be beyond the month's end.
std::optional<CivilDate> take_civil_date(TimeScan& scan) {
  const bool minus = scan.take('-');
  const bool plus = !minus && scan.take('+');
  const auto year = scan.number(plus ? 5 : 4, minus || plus ? 6 : 4);
  const auto month = year && scan.take('-') ? scan.number(2, 2) : std::nullopt;
  const auto day = month && scan.take('-') ? scan.number(2, 2) : std::nullopt;
  if (!day || *month < 1 || *month > 12 || *day < 1 || *day > 31) return std::nullopt;
  return CivilDate{minus ? -*year : *year, *month, *day};
}

/// Nanoseconds since midnight.
std::optional<std::int64_t> take_clock(TimeScan& scan, TimeStandard standard) {
  const auto hour = scan.number(2, 2);
  const auto minute = hour && scan.take(':') ? scan.number(2, 2) : std::nullopt;
  if (!minute) return std::nullopt;
  const bool has_seconds = scan.take(':');
  const auto second = has_seconds ? scan.number(2, 2) : standard == TimeStandard::Iso ? std::optional(0) : std::nullopt;
  if (!second || *minute > 59 || *second > 59) return std::nullopt;
  std::int64_t nanos = 0;
  if (has_seconds && scan.take('.')) {
    const std::size_t before = scan.rest.size();
    nanos = scan.number(1, 9).value_or(0);
    for (std::size_t digits = before - scan.rest.size(); digits < 9; ++digits) nanos *= 10;
  }
  nanos += ((*hour * 60 + *minute) * 60 + *second) * kMsPerSecond * kNanosPerMs;
  const std::int64_t latest = kMsPerDay * kNanosPerMs - (standard == TimeStandard::Iso ? 1 : 0);
  return nanos <= latest ? std::optional(nanos) : std::nullopt;
}

std::optional<Moment> read_any_timestamp(std::string_view text) {
  TimeScan scan{text};
  const auto date = take_civil_date(scan);
  if (!date || !is_valid(*date)) return std::nullopt;
  if (scan.rest.empty()) return Moment{days_of(*date) * kMsPerDay};
  const auto nanos = scan.take_one_of(" Tt") ? take_clock(scan, TimeStandard::Iso) : std::nullopt;
  if (!nanos || (!scan.rest.empty() && !scan.offset()) || !scan.rest.empty()) return std::nullopt;
  const std::int64_t offset_ms = scan.time.offset_seconds.value_or(0) * kMsPerSecond;
  return Moment{days_of(*date) * kMsPerDay + *nanos / kNanosPerMs - offset_ms, static_cast<std::int32_t>(*nanos % kNanosPerMs)};
}

/// Above 99 unless both are digits.
int two_digits_at(const char* at) {
  const auto tens = static_cast<unsigned char>(at[0] - '0');
  const auto ones = static_cast<unsigned char>(at[1] - '0');
  return ones > 9 ? 100 : tens * 10 + ones;
}

char* write_two_digits(char* to, std::int64_t number) {
  to[0] = static_cast<char>('0' + number / 10);
  to[1] = static_cast<char>('0' + number % 10);
  return to + 2;
}

char* write_fraction(char* to, std::uint32_t ms, std::uint32_t nanos) {
  *to = '.';
  to[1] = static_cast<char>('0' + ms / 100);
  write_two_digits(to + 2, ms % 100);
  if (nanos == 0) return to + 2 * int{ms != 0} + int{ms % 100 != 0} + int{ms % 10 != 0};
  to = write_two_digits(write_two_digits(write_two_digits(to + 4, nanos / 10'000), nanos / 100 % 100), nanos % 100);
  while (to[-1] == '0') --to;
  return to;
}

char* write_minute(char* to, std::int64_t minute_of_day) {
  to = write_two_digits(to, minute_of_day / 60);
  *to++ = ':';
  return write_two_digits(to, minute_of_day % 60);
}

char* write_second(char* to, std::uint32_t ms_of_minute, std::uint32_t nanos) {
  *to++ = ':';
  return write_fraction(write_two_digits(to, ms_of_minute / 1000), ms_of_minute % 1000, nanos);
}

}  // namespace

std::optional<std::int32_t> read_iso_date(std::string_view text) {
  TimeScan scan{text};
  const auto date = take_civil_date(scan);
  if (!date || !scan.rest.empty() || !is_valid(*date)) return std::nullopt;
  return static_cast<std::int32_t>(days_of(*date));
}

std::optional<std::int32_t> read_usual_date(const char* at) {
  const int century = two_digits_at(at);
  const int year = two_digits_at(at + 2);
  const CivilDate date{century * 100 + year, two_digits_at(at + 5), two_digits_at(at + 8)};
  if (at[4] != '-' || at[7] != '-' || std::max(century, year) > 99 || !is_valid(date)) return std::nullopt;
  return static_cast<std::int32_t>(days_of(date));
}

std::optional<std::int32_t> read_lenient_date(std::string_view text) {
  TimeScan scan{text};
  const auto year = scan.number(4, 4);
  const auto month = year && scan.take('-') ? scan.number(1, 2) : std::nullopt;
  const auto day = month && scan.take('-') ? scan.number(1, 2) : std::nullopt;
  if (!day || !scan.rest.empty() || *month < 1 || *month > 12 || *day < 1 || *day > 31) return std::nullopt;
  return static_cast<std::int32_t>(days_of({*year, *month, *day}));
}

std::optional<std::int32_t> read_time_of_day(std::string_view text, TimeStandard standard) {
  TimeScan scan{text};
  const auto nanos = take_clock(scan, standard);
  if (!nanos || !scan.rest.empty()) return std::nullopt;
  return static_cast<std::int32_t>(*nanos / kNanosPerMs % kMsPerDay);
}

char* write_date(char* to, std::int64_t days) {
  const CivilDate date = date_of(days);
  const std::int32_t year = date.year < 0 ? -date.year : date.year;
  if (date.year < 0 || year > 9999) *to++ = date.year < 0 ? '-' : '+';
  constexpr int kYearDigits = std::numeric_limits<std::int32_t>::digits10 + 1;
  to = year > 9999 ? std::to_chars(to, to + kYearDigits, year).ptr : write_two_digits(write_two_digits(to, year / 100), year % 100);
  *to++ = '-';
  to = write_two_digits(to, date.month);
  *to++ = '-';
  return write_two_digits(to, date.day);
}

char* write_time_of_day(char* to, std::int32_t ms) {
  const std::int64_t of_day = floor_mod(ms, kMsPerDay);
  return write_second(write_minute(to, of_day / kMsPerMinute), static_cast<std::uint32_t>(of_day % kMsPerMinute), 0);
}

std::optional<Moment> TimestampTexts::read(std::string_view text) const {
  if (standard_ == TimeStandard::Any) return read_any_timestamp(text);
  TimeScan scan{text};
  auto date = take_civil_date(scan);
  if (!date || !scan.take_one_of(standard_ == TimeStandard::Sql ? " " : "Tt")) return std::nullopt;
  if (standard_ == TimeStandard::Sql) date->day = std::min(date->day, days_in_month(date->year, date->month));
  const auto nanos = take_clock(scan, standard_);
  const bool is_zoned = (has_zone_ || may_have_zone_) && scan.take('Z');
  if (!nanos || !is_valid(*date) || (has_zone_ && !is_zoned) || !scan.rest.empty()) return std::nullopt;
  return Moment{days_of(*date) * kMsPerDay + *nanos / kNanosPerMs, static_cast<std::int32_t>(*nanos % kNanosPerMs)};
}

bool TimestampTexts::learn_minute(const char* at) {
  const auto days = read_usual_date(at);
  const int hour = two_digits_at(at + 11);
  const int minute = two_digits_at(at + 14);
  const bool separated = at[10] == separator() || (at[10] == ' ' && standard_ == TimeStandard::Any);
  if (!days || !separated || at[13] != ':' || hour > 23 || minute > 59) return false;
  minute_ms_ = *days * kMsPerDay + hour * kMsPerHour + minute * kMsPerMinute;
  std::memcpy(minute_.data(), at, minute_.size());
  return true;
}

char* TimestampTexts::write(char* to, Moment moment) {
  auto of_minute = static_cast<std::uint64_t>(moment.ms) - static_cast<std::uint64_t>(minute_ms_);
  if (of_minute < kMsPerMinute) {
    to = std::copy(minute_.begin(), minute_.end(), to);
  } else {
    const char* const begin = to;
    to = write_date(to, floor_div(moment.ms, kMsPerDay));
    *to++ = separator();
    to = write_minute(to, floor_mod(moment.ms, kMsPerDay) / kMsPerMinute);
    of_minute = static_cast<std::uint64_t>(floor_mod(moment.ms, kMsPerMinute));
    if (static_cast<std::size_t>(to - begin) == minute_.size()) {
      std::memcpy(minute_.data(), begin, minute_.size());
      minute_ms_ = moment.ms - static_cast<std::int64_t>(of_minute);
    }
  }
  to = write_second(to, static_cast<std::uint32_t>(of_minute), static_cast<std::uint32_t>(moment.nanos));
  if (has_zone_) *to++ = 'Z';
  return to;
}

std::string TimestampTexts::example() const { return std::string("2025-05-06") + separator() + "08:00:26.5" + (has_zone_ ? "Z" : ""); }

}  // namespace weir::rows
