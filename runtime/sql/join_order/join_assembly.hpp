// Turns a JoinGraph back into relations.
#pragma once

#include <weir/sql/join_graph.hpp>

namespace weir::sql {

/// Returns the relation under a Calc with these conjuncts. Unlike filtered(), it never copies a relation that has other readers.
RelationPtr under_conjuncts(const RelationPtr& relation, Expressions conjuncts);

/// Returns a relation with the rows and columns of the graph's root, which joins `leaves` in the order of the tree. Each predicate is
/// applied at the lowest join that has its columns.
RelationPtr assemble_joins(const JoinGraph& graph, const JoinTree& tree, const Relations& leaves);

}  // namespace weir::sql
