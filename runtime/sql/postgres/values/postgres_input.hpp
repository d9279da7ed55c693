// Parses strings by PostgreSQL's input rules. In PostgreSQL a quoted literal or an untyped parameter takes its type from its context, and
// its value is never truncated to the precision of a column. The functions throw CallError.
#pragma once

#include <optional>
#include <string_view>

#include <weir/rows/expression.hpp>

namespace weir::sql {

/// The value of a text constant that is not NULL; empty for any other expression. The result borrows from `value`.
std::optional<std::string_view> constant_text(const rows::Expression& value);

/// A text constant as a value of the same kind as `type`, with all the digits that the text has. An offset from UTC applies only to a
/// TIMESTAMP_LTZ. The fields of a ROW are read in the same way, and any other value is returned unchanged.
rows::Expression postgres_input(const rows::Expression& value, const rows::DataType& type, const rows::Session& session);

/// Parses a value of any type but ROW, MAP and MULTISET. Throws CallError or ValueError.
rows::Datum postgres_value(std::string_view text, const rows::DataType& type, const rows::Session& session);

/// The elements of a one-dimensional array, as text constants and NULLs.
///
///   array   := '{' [element (',' element)*] '}'
///   element := NULL | '"' characters '"' | characters       a backslash escapes the next character
rows::Expressions postgres_array_elements(std::string_view text);

}  // namespace weir::sql
