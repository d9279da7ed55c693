// GROUP BY for the planner's own use: sets, subqueries, DISTINCT.
#pragma once

#include <vector>

#include <weir/sql/bound_aggregate.hpp>
#include <weir/sql/query_binder.hpp>

namespace weir::sql {

struct GroupSpec {
  Expressions keys;  // over the input
  std::vector<BoundAggregate> calls = {};
  Place place = {};
};

/// A row for each group: its keys, then a column for each call. Without keys there is no row for no rows, except in batch mode. Where the
/// keys have a window's start and end, a group is sent once, when the watermark closes its window; otherwise the result changes.
RelationPtr grouped(QueryBinder& binder, RelationPtr input, GroupSpec spec);

}  // namespace weir::sql
