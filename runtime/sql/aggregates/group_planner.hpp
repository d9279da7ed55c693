// Decides how rows are grouped. Keys that hold a window's start and end make a window aggregate:
//
//   right above the window table function, with only filters and projections in between that ignore the window: it takes the function's
//                                          place, so that a row is added once whatever the number of its windows
//   above anything else that keeps the window's columns, by event time: each row is added to the window that it names
//
// Other keys make groups that change.
#pragma once

#include <optional>
#include <vector>

#include <weir/sql/grouped.hpp>
#include <weir/sql/grouping_sets.hpp>
#include <weir/sql/windowing.hpp>

namespace weir::sql {

struct GroupRequest {
  GroupSpec spec;
  GroupingSets sets = {};                   // of the keys; fewer than two: all keys
  std::optional<Windowing> windowing = {};  // that GROUP BY names itself
};

/// A relation, and values over it.
struct GroupPlan {
  RelationPtr relation;
  Expressions keys = {};
  Expressions calls = {};
  Expression set = {};      // with grouping sets: the number of the row's, from 1
  Expressions bounds = {};  // with windows: the last of the relation's columns
};

GroupPlan plan_groups(const QueryBinder& binder, RelationPtr input, GroupRequest request);

}  // namespace weir::sql
