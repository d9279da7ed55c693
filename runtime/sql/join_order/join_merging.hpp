// The optimiser's pass that merges adjacent inner joins on one key into multi-way joins. README.md describes it.
#pragma once

#include <weir/sql/join_ordering.hpp>

namespace weir::sql {

/// Joins must have been ordered, and columns pruned. Adds its decisions to `ordering.made`.
void merge_joins(LogicalPlan& plan, JoinOrdering& ordering);

}  // namespace weir::sql
