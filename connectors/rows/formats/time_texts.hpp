// Dates, times of day and timestamps as Flink's formats spell them. These are stricter than a CAST, and have no time zone but a Z.
//
//   SQL        2025-05-06 08:00:26.5       as Java's lenient formatters: 30 February is the month's last day, 24:00:00 the next day
//   ISO-8601   2025-05-06T08:00:26.5       seconds may be left out when it is read
//   ANY        written as ISO-8601         read with a T or a blank, without a time of day, and with a Z or an offset, which makes it UTC
//
// A fraction is written without zeros at its end.
#pragma once

#include <array>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string_view>

#include <weir/connectors/json_usual.hpp>
#include <weir/rows/calendar.hpp>
#include <weir/rows/value_text.hpp>

namespace weir::rows {

enum class TimeStandard : std::uint8_t { Sql, Iso, Any };

/// Days since 1970.
std::optional<std::int32_t> read_iso_date(std::string_view text);
/// The fast path for the first kFastDateBytes: a date whose year has four digits.
std::optional<std::int32_t> read_fast_date(const char* at);
inline constexpr std::size_t kFastDateBytes = 10;
/// As java.sql.Date reads it: 2025-5-6 will do, and 30 February is in March.
std::optional<std::int32_t> read_lenient_date(std::string_view text);
/// Milliseconds since midnight.
std::optional<std::int32_t> read_time_of_day(std::string_view text, TimeStandard standard);

using civil::write_date;
char* write_time_of_day(char* to, std::int32_t ms);

/// The timestamps of one column. It remembers the last minute, since the next time is mostly in the same one. One thread.
class TimestampTexts {
 public:
  /// A TIMESTAMP_LTZ has a Z.
  TimestampTexts(TimeStandard standard, const DataType& type) : standard_(standard), has_zone_(type.id == TypeId::TimestampLtz) {}

  /// In ISO 8601, also a TIMESTAMP may have a Z when it is read.
  void allow_zone() { may_have_zone_ = standard_ != TimeStandard::Sql; }

  std::optional<TimestampValue> read(std::string_view text) const;

  /// Reads a timestamp with seconds and a year of four digits, and returns its end; otherwise null. 48 bytes must be readable.
  [[gnu::always_inline]] const char* read_fast(const char* at, TimestampValue& moment) {
    if (std::memcmp(at, minute_.data(), minute_.size()) != 0 && !learn_minute(at)) return nullptr;
    const auto tens = static_cast<unsigned char>(at[17] - '0');
    const auto ones = static_cast<unsigned char>(at[18] - '0');
    if (at[16] != ':' || tens > 5 || ones > 9) return nullptr;
    moment = {minute_ms_ + (tens * 10 + ones) * kMsPerSecond, 0};
    at += 19;
    if (*at == '.') {
      const unsigned digits = usual_json::count_digits(++at);
      if (digits - 1 > 8) return nullptr;
      const auto nanos = static_cast<std::uint32_t>(usual_json::number(at, at + digits)) * kNanosOfDigit[digits];
      moment = {moment.ms + nanos / 1'000'000, static_cast<std::int32_t>(nanos % 1'000'000)};
      at += digits;
    }
    if (*at == 'Z' && (has_zone_ || may_have_zone_)) return at + 1;
    return has_zone_ && standard_ != TimeStandard::Any ? nullptr : at;
  }

  char* write(char* to, TimestampValue moment);

  /// For messages.
  std::string example() const;

 private:
  static constexpr std::array<std::uint32_t, 10> kNanosOfDigit = {0, 100'000'000, 10'000'000, 1'000'000, 100'000, 10'000, 1000, 100, 10, 1};

  char separator() const { return standard_ == TimeStandard::Sql ? ' ' : 'T'; }
  bool learn_minute(const char* at);

  TimeStandard standard_;
  bool has_zone_;
  bool may_have_zone_ = standard_ == TimeStandard::Any;
  std::array<char, 16> minute_{'1', '9', '7', '0', '-', '0', '1', '-', '0', '1', separator(), '0', '0', ':', '0', '0'};
  std::int64_t minute_ms_ = 0;
};

/// The entry of a vector of timestamps.
inline TimestampValue moment_at(const Vector& vector, std::size_t row) {
  return vector.storage() == Storage::Int64 ? TimestampValue{vector.values<std::int64_t>()[row]}
                                            : TimestampValue::of_nanos(vector.values<Int128>()[row]);
}

}  // namespace weir::rows
