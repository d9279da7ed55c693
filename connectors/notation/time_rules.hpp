// Converts between strings and nanosecond instants, given a format, a time zone and a default year. time_format.hpp states the rules. A
// value; any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <weir/base/time.hpp>
#include <weir/connectors/time_numbers.hpp>
#include <weir/connectors/time_pattern.hpp>
#include <weir/encoding/zone_rules.hpp>

namespace weir {

struct Instant {
  static constexpr int kMillisecondDigits = 3;

  std::int64_t seconds = 0;  // since 1970
  std::uint32_t nanoseconds = 0;

  static Instant of(EventTime time) {
    const std::int64_t rest = time.ms % 1000;
    return {time.ms / 1000 - (rest < 0 ? 1 : 0), static_cast<std::uint32_t>(rest < 0 ? rest + 1000 : rest) * 1'000'000};
  }
  /// Rounds down. The milliseconds must fit 64 bits.
  EventTime event_time() const { return {static_cast<std::int64_t>(static_cast<std::uint64_t>(seconds) * 1000 + nanoseconds / 1'000'000)}; }
};

struct ReadTime {
  Instant instant;
  ClockChange change = ClockChange::None;
};

class TimeRules {
 public:
  TimeRules() = default;
  /// Throws PermanentFailure on an unknown directive or zone.
  TimeRules(std::string_view format, std::string_view zone, int year);

  /// Empty where the common formats are read.
  const std::string& format() const { return format_; }
  /// For the message about a text that the format does not read. Mostly empty.
  std::string advice() const { return pattern_ && pattern_->confuses_month_and_minute() ? "; %m is the month, %M the minute" : ""; }

  std::optional<ReadTime> read(std::string_view text) const;
  std::optional<ReadTime> find(std::string_view line) const;
  /// Converts parsed fields to an instant. Empty if they are invalid or their zone is unknown.
  std::optional<ReadTime> resolve(const WrittenTime& time) const;
  /// Whether it is in the years 0 to 9999. Others are written as milliseconds since 1970.
  static bool can_write(Instant instant);
  void append(std::string& out, Instant instant, int fraction_digits) const;

 private:
  std::optional<TimeScan> scan(std::string_view text) const;
  std::optional<ReadTime> resolve_in(int year, const WrittenTime& time) const;
  std::optional<int> offset_of(std::string_view abbreviation, std::int64_t local_seconds) const;

  std::string format_;
  std::optional<TimePattern> pattern_;
  std::optional<ZoneRules> zone_;  // empty: UTC
  int year_ = 0;
};

}  // namespace weir
