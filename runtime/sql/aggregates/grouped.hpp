// GROUP BY for the planner's own use in set operations, subqueries and DISTINCT.
#pragma once

#include <vector>

#include <weir/sql/bound_aggregate.hpp>
#include <weir/sql/query_binder.hpp>

namespace weir::sql {

struct GroupSpec {
  Expressions keys;  // over the input
  std::vector<BoundAggregate> calls = {};
  Location location = {};
};

/// Returns one row per group: its keys, then a column for each call. Without keys, empty input gives no row except in batch mode. If the
/// keys include a window's start and end, each group is emitted once, when the watermark closes its window; otherwise the result is
/// updating.
RelationPtr grouped(QueryBinder& binder, RelationPtr input, GroupSpec spec);

}  // namespace weir::sql
