// Dates and times in the order of ISO 8601. Records, Flink's formats, CAST and JDBC accept slightly different texts, so one parser
// takes a dialect:
//
//   timestamp := date (separator clock offset?)?
//   date      := year '-' month '-' day
//   clock     := hour ':' minute (':' second fraction?)?
//   offset    := 'Z' | ('+' | '-') hh (':'? mm)?
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <weir/base/civil_date.hpp>
#include <weir/base/text_input.hpp>

namespace weir::civil {

struct TimeDialect {
  /// A year has four digits. With a sign it may have up to six in Java (at least five after a plus sign), and up to nine if Expanded.
  enum class Years : std::uint8_t { FourDigits, Java, Expanded };
  /// What becomes of 30 February: an error, the last day of the month, or a day in March.
  enum class MissingDay : std::uint8_t { Reject, Clamp, RollOver };
  /// The last clock time that is accepted: 23:59:59, 23:59:60 or 24:00:00. Unbounded fields have up to nine digits and roll over.
  enum class Clock : std::uint8_t { WithinDay, LeapSecond, EndOfDay, Unbounded };
  /// The digits after the point: none to nine, one to nine, or any number. Exact allows only zeros after the ninth, and a comma.
  enum class Fraction : std::uint8_t { MayBeEmpty, UpToNine, Truncated, Exact };
  /// What may follow a timestamp. AlsoAfterDate allows a Z after a date without a clock.
  enum class Offset : std::uint8_t { None, AfterClock, AlsoAfterDate };

  Years years = Years::FourDigits;
  std::size_t least_digits = 2;  // of the fields after the year
  MissingDay missing_day = MissingDay::Reject;
  std::string_view separators = " ";
  bool needs_clock = false;
  bool needs_seconds = false;
  Clock clock = Clock::WithinDay;
  Fraction fraction = Fraction::MayBeEmpty;
  Offset offset = Offset::None;
};

struct ParsedTime {
  std::int64_t seconds = 0;  // since 1970, or since midnight
  std::int32_t nanos = 0;

  /// Rounds down. The year must have six digits at most.
  std::int64_t ms() const { return seconds * kMsPerSecond + nanos / 1'000'000; }
};

// Each is empty unless the whole text matches.

/// Returns days since 1970.
std::optional<std::int64_t> parse_days(std::string_view text, const TimeDialect& dialect);
std::optional<ParsedTime> parse_clock(std::string_view text, const TimeDialect& dialect);
/// Returns the time in UTC if the text has an offset.
std::optional<ParsedTime> parse_date_time(std::string_view text, const TimeDialect& dialect);

/// Consumes an offset, and returns its seconds east of UTC.
std::optional<int> take_offset(TextInput& in);

/// Writes a number below 100, and returns its end.
inline char* write_two_digits(char* to, std::int64_t number) {
  to[0] = static_cast<char>('0' + number / 10);
  to[1] = static_cast<char>('0' + number % 10);
  return to + 2;
}
/// Writes up to 17 bytes, and returns their end. A year outside 0 to 9999 has a sign.
char* write_date(char* to, std::int64_t days);
/// Appends a number, padded on the left to `width` characters.
void append_padded(std::string& out, std::int64_t number, std::size_t width, char padding = '0');
/// Appends hh:mm:ss.
void append_clock(std::string& out, std::int64_t seconds);

}  // namespace weir::civil
