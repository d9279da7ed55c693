// Derives conditions that the query does not state, but that hold for every row of its result.
#pragma once

#include <weir/sql/join_graph.hpp>

namespace weir::sql {

/// Returns a condition over one leaf that follows from `condition` and cannot fail; TRUE if there is none. For example,
/// `(a.x = 1 AND b.y = 2) OR (a.x = 3 AND b.y = 4)` implies `a.x = 1 OR a.x = 3`.
Expression implied_for_leaf(const JoinGraph& graph, const Expression& condition, LeafSet leaf);

/// Gives each leaf that takes filters those that the disjunctions over several leaves imply.
void add_filters_of_disjunctions(JoinGraph& graph);

/// Collects the equalities into classes, which also connect leaves that no written equality connects. Gives the leaves the filters that
/// follow: a constant that one member of a class has, and the equality of two members in one leaf.
void add_equivalences(JoinGraph& graph);

}  // namespace weir::sql
