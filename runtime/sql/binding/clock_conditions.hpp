// Binds the conditions that read the clock, such as `ts > NOW() - INTERVAL '1' HOUR`. Flink evaluates them once for each row. With
// ScriptSettings::filters_follow_clock(), they become temporal filters (rows/temporal_filter.hpp), and any other form is refused.
#pragma once

#include <weir/sql/query_binder.hpp>

namespace weir::sql {

/// Marks the error for a valid query whose result cannot be kept current.
inline constexpr ErrorCode kNotMaintainable{"not_maintainable"};

bool reads_clock(const Expression& expression);

/// Returns the rows that satisfy all conjuncts. Throws SqlError.
RelationPtr bind_filter(QueryBinder& binder, RelationPtr input, const Expressions& conjuncts, const Location& location);

/// Throws SqlError if a condition that cannot be a temporal filter, or the input of an aggregate, reads the clock, and would have to be evaluated again.
void refuse_clock_condition(const Expression& condition, const ScriptSettings& settings, const Location& location);

}  // namespace weir::sql
