// The text of PostgreSQL's json and jsonb values. A json value is stored as it was written, and a jsonb value in normal form.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <weir/rows/datum.hpp>
#include <weir/rows/json_document.hpp>
#include <weir/rows/time_zone.hpp>

namespace weir::sql {

using JsonValue = rows::JsonDocument::Value;
using JsonKind = rows::JsonDocument::Kind;
using JsonValues = std::vector<const JsonValue*>;

/// The elements or the members. A scalar has none.
JsonValues json_parts(const JsonValue& value);

/// The result borrows from both arguments. Throws rows::ValueError.
const JsonValue& parse_postgres_json(rows::JsonDocument& document, std::string_view text);

/// The normal form: keys are unique and sorted by length, numbers have no exponent, and a space follows each comma and colon.
std::string jsonb_text(const JsonValue& value);
/// The same for an array or an object of these parts.
std::string jsonb_text(JsonKind kind, const JsonValues& parts);

/// As PostgreSQL's to_json.
std::string postgres_json(const rows::Datum& value, const rows::DataType& type, const rows::TimeZone& zone);
std::string json_string_of(std::string_view text);

}  // namespace weir::sql
