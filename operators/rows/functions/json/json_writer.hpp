// Values as JSON_STRING, JSON_OBJECT and JSON_ARRAY write them: without blanks, and with the fields of rows and the keys of maps sorted.
// Any thread.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include <weir/rows/expression.hpp>
#include <weir/rows/vector.hpp>

namespace weir::rows {

/// Whether a value is a text that goes into other JSON as it is, not as a string.
bool builds_json(const Expression& value);

/// False for intervals, and for maps whose keys are no texts.
bool can_be_json(const DataType& type);

void append_json(std::string& out, const Vector& vector, std::size_t row, const DataType& type);

/// In quotes.
void append_json_string(std::string& out, std::string_view text);

}  // namespace weir::rows
