// Other programs name fields and write values in ways of their own. Every source and sink of CSV or JSON has a `notation` that says how,
// and that means the same for files, objects, sockets and messages, read or written:
//
//   Csv<Trip>{.path = "trips.csv", .notation = {.names = {{"cost", "Cost Total $"}},
//                                               .time_format = "%d.%m.%Y %H:%M",
//                                               .time_zone = "Europe/Zurich"}}
//
// A field is given by its name in the record, and a nested one by its path, as "driver.since"; lists, maps and optionals add nothing to a
// path. Formats and zones of times: time_format.hpp.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include <weir/connectors/csv_row.hpp>
#include <weir/connectors/format.hpp>

namespace weir {

/// A spreadsheet computes a text that begins with = + - or @. Escape writes an apostrophe before it, which keeps it text, and takes that
/// off again when it reads.
enum class CsvFormulas : std::uint8_t { Keep, Escape };

struct Notation {
  std::map<std::string, std::string> names = {};    // by field: its column or member
  std::string time_format = {};                     // of event times and timestamps; empty: ISO 8601, and all common formats are read
  std::string time_zone = {};                       // of times that name none, and of those that are written; empty: UTC
  std::map<std::string, std::string> formats = {};  // by field, in place of `time_format`; also for dates and times of day
  int year = 0;                                     // of times that have none; 0: by the clock
  Rounding rounding = Rounding::Refuse;             // of decimals that are read with more digits than their type has

  // These replace the options of the same names, which only some sources and sinks have.
  std::optional<TimeStyle> times = {};
  std::optional<char> delimiter = {};
  std::optional<char> decimal_point = {};
  std::optional<CsvQuotes> quotes = {};
  std::optional<CsvFormulas> formulas = {};
};

/// Returns a copy that a format shares with its own copies. It is out of line so that jobs need not compile the copy constructor.
std::shared_ptr<const Notation> shared_copy(const Notation& notation);

/// Returns a copy of the type description with the notation's names and formats. Readers and writers share it with their copies. Throws
/// PermanentFailure on a field, format or zone that does not exist.
std::shared_ptr<const ValueType> notated(const ValueType& type, const Notation& notation);

}  // namespace weir
