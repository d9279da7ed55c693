// Adjacent regular joins, taken apart into their inputs (the leaves) and their conditions, so that they can be joined in another order.
//
// Inner joins commute. A left, semi, anti or mark join commutes with the joins around its left side, so its right side is a leaf that is
// *attached* to any tree that has the columns of its condition. Expressions number the columns of all leaves consecutively. Value types.
#pragma once

#include <functional>
#include <vector>

#include <weir/sql/join.hpp>
#include <weir/sql/join_tree.hpp>

namespace weir::sql {

struct JoinLeaf {
  RelationPtr relation;
  std::uint32_t first_column = 0;
  Expressions implied = {};   // filters that follow from the conditions, over the relation's own columns
  bool takes_filters = true;  // false if a filter would make a streaming join keep the rows of its other side

  // Only for an attached leaf. The mark of a mark join is the column after those of the relation.
  const Join* attached_by = nullptr;
  Expression condition = {};
  LeafSet needs = 0;
};

/// A conjunct of an inner join, or of a filter between joins.
struct JoinPredicate {
  Expression condition;
  LeafSet leaves = 0;
  std::array<LeafSet, 2> key = {};  // if it can be a join key, the leaves of its two values
  Location location = {};
  bool is_in_class = false;  // an equality of two members of one of JoinGraph::classes
};

/// An expression over one leaf.
struct LeafValue {
  Expression value;
  LeafSet leaf = 0;
};

struct JoinGraph {
  const Join* root = nullptr;  // borrowed, like all relations between it and the leaves
  std::vector<JoinLeaf> leaves = {};
  std::vector<JoinPredicate> predicates = {};
  std::vector<std::vector<LeafValue>> classes = {};  // values that are equal in every row of the result
  /// Sets of leaves that are joined among themselves first. An expression that can fail then sees no row that the written joins drop.
  std::vector<LeafSet> units = {};
  std::vector<std::uint8_t> leaf_of_column = {};
  Expressions results = {};  // the columns of the root
  JoinTree written = {};

  LeafSet leaves_of(const Expression& expression) const;
  /// Returns the leaf if the set is a single attached leaf, and otherwise null.
  const JoinLeaf* lone_attached(LeafSet set) const;
  /// Returns true if joining the two sets gives the right rows.
  bool can_join(LeafSet a, LeafSet b) const;
  bool respects_units(LeafSet set) const;
  bool has_key(LeafSet a, LeafSet b) const;
  /// Returns true for an inner join without a key.
  bool is_cross_product(LeafSet a, LeafSet b) const { return lone_attached(a) == nullptr && lone_attached(b) == nullptr && !has_key(a, b); }
  /// Returns true if the tree joins all leaves, and can_join() holds for each of its joins.
  bool admits(const JoinTree& tree) const;
  /// Returns the relation of the root with other relations for its leaves, and everything else unchanged.
  RelationPtr as_written(const Relations& replacements) const;
};

/// Returns the relation if it is a regular join, and otherwise null.
const Join* as_regular_join(const Relation& relation);
/// Returns the input of a Calc that only selects columns, and any other relation itself.
const Relation& below_projection(const Relation& relation);
/// Returns the index of each column of the relation in below_projection().
ColumnList selected_columns(const Relation& relation);
/// Returns true if the join can be part of a graph.
bool can_reorder(const Join& join);

/// Takes apart the root, for which can_reorder() must hold, and those joins and Calcs below it that `may_dissolve` allows.
JoinGraph join_graph_of(const Join& root, const std::function<bool(const Relation&)>& may_dissolve);

}  // namespace weir::sql
