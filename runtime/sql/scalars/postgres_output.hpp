// Formats values by PostgreSQL's output rules, for the results of the PostgreSQL port and for casts to text.
#pragma once

#include <string>

#include <weir/rows/data_type.hpp>
#include <weir/rows/time_zone.hpp>

namespace weir::sql {

/// `text` is Flink's text of the value, in UTC. `zone` is the session's.
std::string postgres_output(const std::string& text, const rows::DataType& type, const rows::TimeZone& zone);

}  // namespace weir::sql
