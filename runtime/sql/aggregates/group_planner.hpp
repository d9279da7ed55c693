// Chooses the physical form of a GROUP BY. If the keys include a window's start and end, it becomes a window aggregate in one of two ways:
//
//   - Directly above the window table function, with only filters and projections in between that do not read the window, it
//     replaces that function. Each row is then aggregated once, however many windows contain it.
//   - Above any other relation that preserves event-time window columns, each row is added to the window that it carries.
//
// With any other keys it is a group aggregate, whose result is updating.
#pragma once

#include <optional>
#include <vector>

#include <weir/sql/grouped.hpp>
#include <weir/sql/grouping_sets.hpp>
#include <weir/sql/windowing.hpp>

namespace weir::sql {

struct GroupRequest {
  GroupSpec spec;
  GroupingSets sets = {};                   // lists of key indexes; with fewer than two sets, all keys are used
  std::optional<Windowing> windowing = {};  // set for a group window, such as GROUP BY TUMBLE(...)
};

/// The aggregating relation, and expressions over its columns for each requested key and call.
struct GroupPlan {
  RelationPtr relation;
  Expressions keys = {};
  Expressions calls = {};
  Expression set = {};      // with grouping sets: the number of the row's set, from 1
  Expressions bounds = {};  // with windows: the window columns, which are the relation's last
};

GroupPlan plan_groups(const QueryBinder& binder, RelationPtr input, GroupRequest request);

}  // namespace weir::sql
