// Chooses the tree of a JoinGraph. Each function returns a tree that the graph admits.
#pragma once

#include <weir/sql/join_costs.hpp>

namespace weir::sql {

/// Returns the written tree, unless another has fewer cross products. That one stays as close to the written order as it can.
JoinTree connected_tree(const JoinGraph& graph);

/// Moves each semi join that tests an updating leaf by a key alone below the inner joins of that leaf. It then stores the leaf's rows
/// instead of the joins' results, and the joins store only the rows that pass. At worst, that costs one more copy of the leaf.
JoinTree with_early_semi_joins(const JoinGraph& graph, const JoinTree& tree);

/// Returns the cheapest tree among those with the fewest cross products. Small graphs are searched exhaustively, with bushy trees. In a
/// larger one, the joins with the fewest result rows are fixed first, until it is small.
JoinTree cheapest_tree(const JoinGraph& graph, JoinCosts& costs);

/// Returns the same joins, each with its smaller side as the build side.
JoinTree with_smaller_build_sides(const JoinTree& tree, JoinCosts& costs);

}  // namespace weir::sql
