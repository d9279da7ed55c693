// The engine groups and sorts values by their bytes. These functions return keys for which that gives PostgreSQL's equality and order.
// Outside the dialect `postgres` they change nothing. They throw SqlFailure.
#pragma once

#include <weir/sql/expression_binder.hpp>

namespace weir::sql {

/// Returns an equal value of the same type: 0 for -0.
rows::Expression postgres_group_key(const rows::Expression& value, const ExpressionContext& context);
/// The key of an interval or a jsonb value has another type.
rows::Expression postgres_sort_key(const rows::Expression& value, const ExpressionContext& context);

/// For a RANGE with an offset over dates or timestamps, returns the key in microseconds. Days are counted in local time.
std::optional<rows::Expression> postgres_range_key(const rows::Expression& value, const syntax::Over& over,
                                                   const ExpressionContext& context);
/// Returns the offset for such a key.
std::int64_t postgres_range_offset(const syntax::Expr& offset, const ExpressionContext& context);

}  // namespace weir::sql
