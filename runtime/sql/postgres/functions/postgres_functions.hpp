// The functions that have the same name in Flink and in PostgreSQL 15, but not the same result. Each one either gives PostgreSQL's result
// or is rejected. The functions here throw rows::CallError.
#pragma once

#include <optional>
#include <string_view>

#include <weir/rows/expression.hpp>
#include <weir/sql/syntax.hpp>

namespace weir::sql {

/// Like make_call(), but with PostgreSQL's definition of the function if it differs. These internal functions are also available:
///
///   AS INSTANT (timestamp)        a TIMESTAMP_LTZ; a local time that occurs twice is the later instant
///   AS REAL (double)              a FLOAT; it fails if the value is too large
///   AS TEXT (number or time)      PostgreSQL's text of the value
///   SIGNIFICANT DIGITS (real)     the text of the 6 or 15 digits that a cast to numeric keeps
///   SORT KEY (real)               a BIGINT in the same order, in which NaN equals itself and is the greatest value
rows::Expression postgres_function(std::string_view name, rows::Expressions arguments, const rows::Session& session);

/// Like rows::common_type(), but the order of the two does not matter: DOUBLE is preferred to FLOAT, FLOAT to exact numbers, and
/// TIMESTAMP_LTZ to TIMESTAMP.
std::optional<rows::DataType> postgres_common_type(const rows::DataType& a, const rows::DataType& b);

/// Binds a `+` or `-` with an interval. It needs the syntax because `INTERVAL '1' DAY` and `INTERVAL '24' HOUR` are the same value, but
/// only the first follows the calendar across a daylight saving transition.
rows::Expression postgres_time_sum(const syntax::Expr& sum, rows::Expressions operands, const rows::Session& session);

}  // namespace weir::sql
