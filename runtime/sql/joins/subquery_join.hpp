// What joins and subqueries share when they are bound.
#pragma once

#include <weir/sql/join_plan.hpp>
#include <weir/sql/query_binder.hpp>

namespace weir::sql {

/// An inner join of all rows, with the settings of the script.
JoinClause cross_join_of(const QueryBinder& binder, RelationPtr left, RelationPtr right, const Place& place);

/// Makes a left join of a subquery's rows give the subquery's values. Returns them over the join's columns, where a left row without a
/// partner has `otherwise`, or NULLs if that is empty. May add a column at the end of the clause's right side.
Expressions values_of_left_join(JoinClause& clause, const Expressions& values, const Expressions& otherwise);

}  // namespace weir::sql
