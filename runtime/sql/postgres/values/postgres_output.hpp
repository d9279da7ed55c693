// Formats values by PostgreSQL's output rules, for the results of the PostgreSQL port and for casts to text.
#pragma once

#include <string>

#include <weir/rows/data_type.hpp>
#include <weir/rows/datum.hpp>
#include <weir/rows/time_zone.hpp>
#include <weir/sql/postgres_types.hpp>

namespace weir::sql {

/// The value must not be NULL. `zone` is the session's.
std::string postgres_text(const rows::Datum& value, const rows::DataType& type, const rows::TimeZone& zone);

/// Returns the microseconds since 1970 of a timestamp of any precision. Throws rows::ValueError beyond the year 75,000.
std::int64_t timestamp_micros(const rows::Datum& value, const rows::DataType& type);

/// As PostgreSQL's quote_ident.
std::string postgres_identifier(std::string_view name);
/// Encloses a text in quotes, and puts `escape` before each quote and each escape character within it.
std::string escaped_in_quotes(std::string_view text, char quote, char escape);
/// The words that postgres_identifier() quotes, each between spaces.
std::string_view postgres_keywords();

/// The output of the legacy dialect. `text` is Flink's text of the value, in UTC.
std::string postgres_output(const std::string& text, const rows::DataType& type, const rows::TimeZone& zone);

}  // namespace weir::sql
