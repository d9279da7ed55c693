// The text of PostgreSQL's json and jsonb values. A json value is stored as it was written, and a jsonb value in normal form.
#pragma once

#include <string>
#include <string_view>

#include <weir/rows/datum.hpp>
#include <weir/rows/json_document.hpp>
#include <weir/rows/time_zone.hpp>

namespace weir::sql {

/// The result borrows from both arguments. Throws rows::ValueError.
const rows::JsonDocument::Value& parse_postgres_json(rows::JsonDocument& document, std::string_view text);

/// The normal form: keys are unique and sorted by length, and a space follows each comma and colon.
std::string jsonb_text(const rows::JsonDocument::Value& value);

/// As PostgreSQL's to_json.
std::string postgres_json(const rows::Datum& value, const rows::DataType& type, const rows::TimeZone& zone);
std::string json_string_of(std::string_view text);

}  // namespace weir::sql
