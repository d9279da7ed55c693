// Building blocks that the binders of joins and of subqueries share.
#pragma once

#include <weir/sql/join_plan.hpp>
#include <weir/sql/query_binder.hpp>

namespace weir::sql {

/// Returns a cross join that has the script's settings.
JoinClause cross_join_of(const QueryBinder& binder, RelationPtr left, RelationPtr right, const Location& location);

/// Rewrites the values of a subquery for a left join with its rows. Returns expressions over the join's columns that give `otherwise` for a
/// left row without a match, or NULLs if `otherwise` is empty. May append a column to the clause's right side.
Expressions values_of_left_join(JoinClause& clause, const Expressions& values, const Expressions& otherwise);

}  // namespace weir::sql
