// The engine groups and sorts values by their bytes. These functions return keys for which that gives PostgreSQL's equality and order.
// They throw SqlFailure.
#pragma once

#include <weir/sql/expression_binder.hpp>

namespace weir::sql {

/// Returns true for an interval, a jsonb value, and an array or a row that contains one. Equal values of these types can have different
/// texts, as `1 day` and `24 hours` do.
bool needs_comparison_key(const rows::DataType& type);
/// Replaces each interval and jsonb value by a number or a string that compares like it. Other values are unchanged.
rows::Expression postgres_comparison_key(const rows::Expression& value);
rows::Datum postgres_comparison_key(const rows::Datum& value, const rows::DataType& type);
/// Removes the elements of an array whose comparison key equals that of an earlier one.
rows::Expression without_equal_elements(const rows::Expression& array);
/// For an operation that ignores comparison keys: warns if a field needs one.
void warn_of_textual_equality(const rows::Fields& fields, const std::string& operation, const Location& location,
                              const ExpressionContext& context);

// Outside the dialect `postgres`, the following functions change nothing.

/// Returns an equal value of the same type: 0 for -0.
rows::Expression postgres_group_key(const rows::Expression& value, const ExpressionContext& context);
/// The key of an interval or a jsonb value has another type.
rows::Expression postgres_sort_key(const rows::Expression& value, const ExpressionContext& context);

/// For a RANGE with an offset over dates or timestamps, returns the key in microseconds. Days are counted in local time, with a
/// warning if that can differ from the order of instants.
std::optional<rows::Expression> postgres_range_key(const rows::Expression& value, const syntax::Over& over,
                                                   const ExpressionContext& context);
/// Returns the offset for such a key.
std::int64_t postgres_range_offset(const syntax::Expr& offset, const ExpressionContext& context);

}  // namespace weir::sql
