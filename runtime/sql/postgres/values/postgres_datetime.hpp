// Parses dates, times and timestamps as PostgreSQL does. The parts may come in any order, and case is ignored.
//
//   text  := 'epoch' | (date | ['T'] clock | zone | weekday | 'AM' | 'PM' | 'AD' | 'BC')*
//   date  := year month day | YYYYMMDD | the name of a month with a day and a year       separated by '-', '/', '.' or blanks
//   clock := hours ':' minutes [':' seconds ['.' digits]] | HHMM[SS]
//   zone  := ('+' | '-') hours [[':'] minutes [':' seconds]] | name
#pragma once

#include <string_view>

#include <weir/rows/datum.hpp>
#include <weir/rows/time_zone.hpp>

namespace weir::sql {

/// `type` is a date, a time or a timestamp, and `zone` is the session's. Throws rows::ValueError.
rows::Datum parse_postgres_datetime(std::string_view text, const rows::DataType& type, const rows::TimeZone& zone);

}  // namespace weir::sql
