// A number where a time is expected counts milliseconds since 1970, unless the source says otherwise. Other programs write seconds, micro-
// or nanoseconds, or the digits of a date. Taken for milliseconds these are times in January 1970 or thousands of years ahead, which no
// later step would notice. So, where the source has not said what numbers count, the first one that is likely to be of another unit is
// in doubt: it is not read, so that the reader can tell people about it; then settle() is called, and it is read as milliseconds after all.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <weir/base/time.hpp>
#include <weir/connectors/format_warning.hpp>

namespace weir {

/// What numbers count since 1970 where times are expected. Date: nothing, they are the digits of a date, 20240305, or of a date and a time
/// in UTC, 20240305081500.
enum class TimeUnit : std::uint8_t { Milliseconds, Seconds, Microseconds, Nanoseconds, Date };

/// The unit other than milliseconds that a number has in all likelihood.
std::optional<TimeUnit> likely_unit(std::int64_t number);

/// For a message: "; it looks like seconds: set .time_unit = TimeUnit::Seconds".
std::string unit_advice(TimeUnit likely);

/// For a message about a number with a fraction, which counts no milliseconds.
inline constexpr std::string_view kFractionAdvice = "; to read seconds with a fraction, set .time_unit = TimeUnit::Seconds";

/// What a change of clocks has done to a local time.
enum class ClockChange : std::uint8_t { None, Skipped, Repeated };

/// Reads the times of one file. One thread.
class TimeNumbers {
 public:
  explicit TimeNumbers(std::optional<TimeUnit> unit = {}) : unit_(unit.value_or(TimeUnit::Milliseconds)), settled_(unit.has_value()) {}

  /// Whether the number is the time as it stands, beyond doubt.
  bool is_milliseconds(std::int64_t number) const {
    return unit_ == TimeUnit::Milliseconds && (settled_ || (number >= kUsualFrom && number < kUsualTo));
  }
  /// Empty: no time, or in doubt.
  std::optional<EventTime> read(std::int64_t number) { return is_milliseconds(number) ? EventTime{number} : read_closely(number); }
  /// Only seconds may have a fraction.
  std::optional<EventTime> read(double number);
  /// A common form (common_times.hpp), or a number.
  std::optional<EventTime> read(std::string_view text);

  /// What the number that was read last is likely to count, if it is in doubt.
  std::optional<TimeUnit> doubt() const { return doubt_; }
  void settle() {
    settled_ = true;
    doubt_.reset();
  }
  /// For the message about a number in doubt.
  std::string advice() const;
  TimeUnit unit() const { return unit_; }

  /// The first local time that a change of clocks has skipped or repeated gets a warning.
  void note(std::string_view text, ClockChange change);
  /// Mostly empty.
  FormatWarning next_warning(const std::string& file);
  std::string take_warning(const std::string& file) { return next_warning(file).text(); }

 private:
  static constexpr std::int64_t kUsualFrom = 631'152'000'000;  // milliseconds: 1990
  static constexpr std::int64_t kUsualTo = 4'102'444'800'000;  // 2100

  std::optional<EventTime> read_closely(std::int64_t number);

  TimeUnit unit_;
  bool settled_;
  std::optional<TimeUnit> doubt_;
  std::string_view doubted_format_;  // that reads the number in doubt, where no unit does
  bool has_noted_ = false;
  std::string note_;
};

}  // namespace weir
