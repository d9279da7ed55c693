// Converts between record fields and text. A field's text does not depend on its column, because rows are staged while the server may be
// down; column_literal.hpp and result_reader.hpp adapt it to the column. deploy/manual/connectors/mysql.md lists the type mapping.
#pragma once

#include <weir/connectors/tuple.hpp>
#include <weir/record/calendar.hpp>

namespace weir::mysql {

/// The form of a field's text. Savepoints hold these values.
enum class FieldForm : char {
  Number = 'n',     // also a boolean, as 1 or 0
  Text = 't',       // also dates, times of day, and lists, maps and records as JSON
  Bytes = 'b',      // a list of bytes
  Instant = 'i',    // 2024-02-29 13:00:00.250 in UTC
  LocalTime = 'l',  // the same in the zone of the ValueRules
  Duration = 'd',   // milliseconds
  Symbol = 's',     // an enum, as "number:symbol"
};

/// The settings of an SQL table. The defaults apply to C++ records.
struct ValueRules {
  enum class ZeroDates : std::uint8_t { Fail, Null, Round };

  std::vector<std::string> local_fields = {};  // the timestamps that are not instants
  /// The time zone of those fields and of DATETIME columns, as conversions of milliseconds. Empty for UTC.
  std::function<std::int64_t(std::int64_t)> to_local = {};
  std::function<std::int64_t(std::int64_t)> to_instant = {};
  ZeroDates zero_dates = ZeroDates::Fail;
  Rounding decimals = Rounding::Refuse;
  bool is_zone_assumed = false;  // no option has named it; see server_zone.hpp

  FieldForm form_of(const ValuePart& field) const;
  Timestamp local_of(Timestamp instant) const;
  Timestamp instant_of(Timestamp local) const;
};

/// Returns false, and appends nothing, for an absent value.
bool append_field_text(std::string& out, const ValueType& type, const void* value);
std::optional<std::string> field_text(const ValueType& type, const void* value);
/// 2024-02-29 13:00:00.250
void append_datetime(std::string& out, Timestamp time);

/// Parses the tuples of a ResultReader.
relational::ParseTuple tuple_parser(const ValueType& record, const ValueRules& rules);

}  // namespace weir::mysql
