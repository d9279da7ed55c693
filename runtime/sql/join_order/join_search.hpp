// Chooses the tree of a JoinGraph. Each function returns a tree that the graph admits.
#pragma once

#include <weir/sql/join_costs.hpp>

namespace weir::sql {

/// Returns the written tree, unless another has fewer cross products. That one stays as close to the written order as it can.
JoinTree connected_tree(const JoinGraph& graph);

/// Returns the cheapest tree among those with the fewest cross products. Small graphs are searched exhaustively, with bushy trees. In a
/// larger one, the joins with the fewest result rows are fixed first, until it is small.
JoinTree cheapest_tree(const JoinGraph& graph, JoinCosts& costs);

/// Returns the same joins, each with its smaller side as the build side.
JoinTree with_smaller_build_sides(const JoinTree& tree, JoinCosts& costs);

}  // namespace weir::sql
