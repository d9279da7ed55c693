#include <weir/tables/time_texts.hpp>

#include <algorithm>

namespace weir::rows {
namespace {

using civil::write_two_digits;

const civil::TimeDialect& dialect_of(TimeStandard standard) {
  return standard == TimeStandard::Sql ? civil::kSqlStandard : standard == TimeStandard::Iso ? civil::kIsoStandard : civil::kAnyStandard;
}

/// Above 99 unless both are digits.
int two_digits_at(const char* at) {
  const auto tens = static_cast<unsigned char>(at[0] - '0');
  const auto ones = static_cast<unsigned char>(at[1] - '0');
  return ones > 9 ? 100 : tens * 10 + ones;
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

std::optional<std::int32_t> read_iso_date(std::string_view text) { return civil::parse_days(text, civil::kIsoStandard); }

std::optional<std::int32_t> read_fast_date(const char* at) {
  const int century = two_digits_at(at);
  const int year = two_digits_at(at + 2);
  const CivilDate date{century * 100 + year, two_digits_at(at + 5), two_digits_at(at + 8)};
  if (at[4] != '-' || at[7] != '-' || std::max(century, year) > 99 || !is_valid(date)) return std::nullopt;
  return static_cast<std::int32_t>(days_of(date));
}

std::optional<std::int32_t> read_lenient_date(std::string_view text) { return civil::parse_days(text, civil::kJdbcDialect); }

std::optional<std::int32_t> read_time_of_day(std::string_view text, TimeStandard standard) {
  const auto time = civil::parse_clock(text, dialect_of(standard));
  return time ? std::optional(static_cast<std::int32_t>(time->ms() % kMsPerDay)) : std::nullopt;
}

char* write_time_of_day(char* to, std::int32_t ms) {
  const std::int64_t of_day = floor_mod(ms, kMsPerDay);
  return write_second(write_minute(to, of_day / kMsPerMinute), static_cast<std::uint32_t>(of_day % kMsPerMinute), 0);
}

std::optional<TimestampValue> TimestampTexts::read(std::string_view text) const {
  if (standard_ != TimeStandard::Any) {
    if (has_zone_ && !text.ends_with('Z')) return std::nullopt;
    if ((has_zone_ || may_have_zone_) && text.ends_with('Z')) text.remove_suffix(1);
  }
  return TimestampValue::of(civil::parse_date_time(text, dialect_of(standard_)));
}

bool TimestampTexts::learn_minute(const char* at) {
  const auto days = read_fast_date(at);
  const int hour = two_digits_at(at + 11);
  const int minute = two_digits_at(at + 14);
  const bool separated = at[10] == separator() || (at[10] == ' ' && standard_ == TimeStandard::Any);
  if (!days || !separated || at[13] != ':' || hour > 23 || minute > 59) return false;
  minute_ms_ = *days * kMsPerDay + hour * kMsPerHour + minute * kMsPerMinute;
  std::memcpy(minute_.data(), at, minute_.size());
  return true;
}

char* TimestampTexts::write(char* to, TimestampValue moment) {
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
