// EventTime counts milliseconds, which is enough for windows and too little for a database's timestamps. These are the times that a
// record carries without loss: a day, a time of day, and an instant to the nanosecond. None has a zone; instants are in UTC, and the
// calendar is the Gregorian one for all years. Values.
//
//   date := year '-' MM '-' DD            year := YYYY | ('+' | '-') four digits or more
//   time := hh ':' mm [':' ss ['.' digits]]
#pragma once

#include <compare>
#include <cstdint>
#include <iosfwd>
#include <limits>
#include <optional>
#include <string>
#include <string_view>

#include <weir/base/time.hpp>
#include <weir/record/decimal_units.hpp>

namespace weir {

/// A day, counted from 1970-01-01: SQL's DATE.
struct Date {
  std::int32_t days = 0;

  static constexpr Date min() { return {std::numeric_limits<std::int32_t>::min()}; }
  static constexpr Date max() { return {std::numeric_limits<std::int32_t>::max()}; }
  /// Throws PermanentFailure for a day that the calendar does not have.
  static Date of(int year, int month, int day);
  /// The day in UTC. Throws PermanentFailure for a time that is millions of years away.
  static Date of(EventTime time);

  int year() const;
  int month() const;  // 1 to 12
  int day() const;    // 1 to 31
  /// Its midnight in UTC.
  constexpr EventTime event_time() const { return {days * std::int64_t{86'400'000}}; }

  friend constexpr auto operator<=>(Date, Date) = default;
};

/// Nanoseconds since midnight, up to and including 24:00: SQL's TIME.
struct TimeOfDay {
  std::int64_t nanos = 0;

  friend constexpr auto operator<=>(TimeOfDay, TimeOfDay) = default;
};

/// An instant to the nanosecond, over the whole range of EventTime: SQL's TIMESTAMP(9). 16 bytes.
class Timestamp {
 public:
  constexpr Timestamp() = default;
  constexpr Timestamp(EventTime time) : ms_(time.ms) {}
  Timestamp(Date date, TimeOfDay time);

  /// From nanoseconds since 1970; what lies beyond the ends of EventTime becomes that end.
  static Timestamp from_nanos(Int128 nanos);

  /// Nanoseconds since 1970. They fit 64 bits only from 1678 to 2261.
  constexpr Int128 nanos() const { return Int128{ms_} * 1'000'000 + nanos_of_ms_; }
  /// The millisecond in which it lies.
  constexpr EventTime event_time() const { return {ms_}; }
  Date date() const { return Date::of(event_time()); }
  TimeOfDay time_of_day() const;

  friend constexpr auto operator<=>(const Timestamp&, const Timestamp&) = default;

  /// Any duration of whole nanoseconds may be added. The ends of time stay the ends of time.
  template <class Count, class Period>
  friend Timestamp operator+(Timestamp time, std::chrono::duration<Count, Period> length) {
    return from_nanos(time.nanos() + nanos_of(length));
  }
  template <class Count, class Period>
  friend Timestamp operator-(Timestamp time, std::chrono::duration<Count, Period> length) {
    return from_nanos(time.nanos() - nanos_of(length));
  }
  /// Throws PermanentFailure for instants that are more than 292 years apart.
  friend std::chrono::nanoseconds operator-(Timestamp a, Timestamp b);

 private:
  template <class Count, class Period>
  static constexpr Int128 nanos_of(std::chrono::duration<Count, Period> length) {
    return Int128{length.count()} * std::chrono::nanoseconds(std::chrono::duration<Count, Period>(1)).count();
  }

  std::int64_t ms_ = 0;
  std::int64_t nanos_of_ms_ = 0;  // 0 to 999,999
};

/// The stable hash; see base/hash.hpp.
std::uint64_t hash_timestamp(Timestamp time);

// Each is empty for a text that is not wholly of its form, and for digits below the nanosecond that are not zeros.
std::optional<Date> parse_date(std::string_view text);
std::optional<TimeOfDay> parse_time_of_day(std::string_view text);
/// The forms of ISO 8601 that parse_event_time reads. A plain number is no timestamp, since nothing tells its unit.
std::optional<Timestamp> parse_timestamp(std::string_view text);

// ISO 8601: 2024-03-05, 08:15:00.250, 2024-03-05T08:15:00.000250Z. A fraction has 3, 6 or 9 digits, and is left out where it is 0.
void append_text(std::string& out, Date date);
void append_text(std::string& out, TimeOfDay time);
void append_text(std::string& out, Timestamp time);

std::string to_text(Date date);
std::string to_text(TimeOfDay time);
std::string to_text(Timestamp time);

std::ostream& operator<<(std::ostream& out, Date date);
std::ostream& operator<<(std::ostream& out, TimeOfDay time);
std::ostream& operator<<(std::ostream& out, Timestamp time);

}  // namespace weir
