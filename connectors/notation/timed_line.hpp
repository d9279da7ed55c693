// A log that is neither CSV nor JSON still has a time in each line. Wherever text is read, the records may be TimedLines in place of
// strings:
//
//   pipeline.source("log", TextLines{.path = "/var/log/syslog"}.with_times({.time_zone = "Europe/Zurich"}))
//       .event_time(&TimedLine::time)
//
// The time is the first one in the line that has the notation's `time_format`, or without that a common format, such as those of syslog and
// Apache (time_format.hpp). A line without a time is a bad row, and a blank one is not a row.
#pragma once

#include <memory>
#include <string>

#include <weir/connectors/notation.hpp>

namespace weir {

struct TimedLine {
  EventTime time;
  std::string text;  // the whole line

  friend bool operator==(const TimedLine&, const TimedLine&) = default;
};
WEIR_LAZY_RECORD(TimedLine, time, text);

/// Whether values of the type have the fields of a TimedLine and no others.
bool is_timed_line(const ValueType& type);

/// Reads lines into records of such a type. Throws as notated() does.
std::unique_ptr<RowParser> make_timed_line_parser(std::string place, const ValueType& record, const Notation& notation);

}  // namespace weir
