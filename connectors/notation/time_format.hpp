// Logs and exports write times in many forms, and often in local time. A TimeFormat reads and writes one form in one zone. Sources and
// sinks make theirs from a Notation; a job needs its own only for a time inside a text:
//
//   const TimeFormat syslog("%b %e %H:%M:%S", "Europe/Zurich");
//   lines.map([syslog](const std::string& line) { return TimedLine{syslog.find(line).value(), line}; })
//
// A format is text with the directives of strftime, and names are English whatever the locale:
//
//   %Y %y        2024, 24 (1969 to 2068)           %H %I %p     hour of 24, of 12, AM or PM
//   %m %b %B     04, Apr, April                    %M %S        minute, second, which may have a fraction when it is read
//   %d %e        07, or with a blank for the zero  %f           fraction: written with the type's digits, or as %3f %6f %9f
//   %j %a %A     day of the year, Wed, Wednesday   %z %:z %Z    +0200, +02:00, CEST or Europe/Zurich
//   %F %T %R %D  %Y-%m-%d, %H:%M:%S, %H:%M, %m/%d/%y            %s %%: seconds since 1970, a percent sign. %-d and the like: no zero
//
// Without a format, ISO 8601 is written, and the common formats are read (common_times.hpp).
//
// A zone is a name of the IANA database, which is read from the system's zoneinfo, or an offset such as +02:00. It holds for times that
// name none. Where clocks are put back, a time that occurs twice is the first of the two. Where they are put forward, a time that is
// skipped has the offset from before: 02:30 is 03:30. A time without a year is in `year`, or else in the latest year that puts it no more
// than a week ahead of the clock.
//
// A value; any thread.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include <weir/base/time.hpp>

namespace weir {

class TimeRules;

class TimeFormat {
 public:
  /// Throws PermanentFailure on an unknown directive or zone.
  explicit TimeFormat(std::string_view format = {}, std::string_view zone = {}, int year = 0);

  /// Empty unless the whole text is a time.
  std::optional<EventTime> read(std::string_view text) const;
  /// The first time that stands anywhere in the line.
  std::optional<EventTime> find(std::string_view line) const;
  std::string text(EventTime time) const;

 private:
  std::shared_ptr<const TimeRules> rules_;  // with its copies
};

}  // namespace weir
