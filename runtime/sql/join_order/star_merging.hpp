// The optimiser's pass that merges chains of joins over changelogs into star joins. README.md describes it.
#pragma once

#include <weir/sql/join_ordering.hpp>

namespace weir::sql {

/// Columns must have been pruned. Adds its decisions to `ordering.made`.
void merge_stars(LogicalPlan& plan, JoinOrdering& ordering);

}  // namespace weir::sql
