#include <weir/sql/join_assembly.hpp>

#include <algorithm>
#include <utility>

#include <weir/rows/calls.hpp>
#include <weir/sql/calc.hpp>

namespace weir::sql {
namespace {

class JoinAssembler {
 public:
  JoinAssembler(const JoinGraph& graph, const Relations& leaves) : graph_(graph), leaves_(leaves), applied_(graph.predicates.size()) {}

  RelationPtr assemble(const JoinTree& tree) && {
    const Part all = with_predicates(part_of(tree));
    const Expressions results = mapped(graph_.results, [&](const Expression& result) { return over(all.columns, result); });
    return projected(all.relation, results, mapped(graph_.root->columns(), &Attribute::name), graph_.root->location());
  }

 private:
  struct Part {
    RelationPtr relation;
    LeafSet leaves = 0;
    ColumnList columns;  // the graph's number of each column
  };

  Expression over(const ColumnList& columns, const Expression& expression) const {
    return rows::renumber(expression, inverse_mapping(columns, graph_.leaf_of_column.size()));
  }

  Part part_of(const JoinTree& tree) {
    if (tree.is_leaf()) {
      const std::size_t leaf = first_leaf_of(tree.leaves);
      ColumnList columns = first_columns(leaves_[leaf]->width());
      for (std::uint32_t& column : columns) column += graph_.leaves[leaf].first_column;
      return {leaves_[leaf], tree.leaves, std::move(columns)};
    }
    // The left side is the one that is written first, so that the names of states do not depend on the build side.
    const LeafSet probe = tree.sides.front().leaves;
    const LeafSet build = tree.sides.back().leaves;
    const bool builds_left =
        graph_.lone_attached(probe) != nullptr || (graph_.lone_attached(build) == nullptr && first_leaf_of(build) < first_leaf_of(probe));
    const Part left = part_of(tree.sides[builds_left ? 1 : 0]);
    const Part right = part_of(tree.sides[builds_left ? 0 : 1]);
    const std::uint32_t build_side = builds_left ? kLeftSide : kRightSide;
    return graph_.lone_attached(right.leaves) != nullptr ? attach(with_predicates(left), right, build_side) : join(left, right, build_side);
  }

  static ColumnList columns_of_both(const Part& left, const Part& right) {
    ColumnList columns = left.columns;
    columns.insert(columns.end(), right.columns.begin(), right.columns.end());
    return columns;
  }

  Part attach(const Part& left, const Part& right, std::uint32_t build_side) const {
    const JoinLeaf& leaf = *graph_.lone_attached(right.leaves);
    ColumnList columns = columns_of_both(left, right);
    JoinClause clause = leaf.attached_by->clause();
    clause.sides = {left.relation, right.relation};
    clause.condition = over(columns, leaf.condition);
    clause.build_side = build_side;
    clause.always_regular = true;
    if (!rows::makes_pairs(clause.type)) columns = left.columns;
    if (clause.type == JoinType::Mark) columns.push_back(leaf.first_column + static_cast<std::uint32_t>(right.columns.size()));
    return {joined(std::move(clause)), left.leaves | right.leaves, std::move(columns)};
  }

  Part join(const Part& left, const Part& right, std::uint32_t build_side) {
    const JoinClause& root = graph_.root->clause();
    JoinClause clause{.sides = {left.relation, right.relation},
                      .condition = {},
                      .location = root.location,
                      .zone = root.zone,
                      .time_to_live = root.time_to_live,
                      .batch = root.batch,
                      .build_side = build_side,
                      .always_regular = true};
    const std::vector<const JoinPredicate*> predicates = take_predicates(left.leaves | right.leaves);
    if (!predicates.empty()) clause.location = predicates.back()->location;
    ColumnList columns = columns_of_both(left, right);
    clause.condition = over(columns, condition_of(predicates, {left.leaves, right.leaves}));
    return {joined(std::move(clause)), left.leaves | right.leaves, std::move(columns)};
  }

  /// The members of a class are equal within each side, so one equality is enough for each class. A written one is preferred.
  Expression condition_of(const std::vector<const JoinPredicate*>& predicates, const std::array<LeafSet, 2>& sides) const {
    Expressions conjuncts;
    for (const std::vector<LeafValue>& members : graph_.classes) {
      const auto member_in = [&](LeafSet side) {
        return std::ranges::find_if(members, [side](const LeafValue& member) { return is_subset(member.leaf, side); });
      };
      const auto a = member_in(sides[kLeftSide]);
      const auto b = member_in(sides[kRightSide]);
      if (a == members.end() || b == members.end()) continue;
      const auto written = std::ranges::find_if(predicates, [&](const JoinPredicate* predicate) {
        return predicate->is_in_class &&
               std::ranges::count(members, without_widening(predicate->condition.argument(0)), &LeafValue::value) > 0;
      });
      conjuncts.push_back(written != predicates.end() ? (*written)->condition : rows::equals(a->value, b->value));
    }
    for (const JoinPredicate* predicate : predicates) {
      if (!predicate->is_in_class) conjuncts.push_back(predicate->condition);
    }
    return rows::all_of(std::move(conjuncts));
  }

  /// Returns the predicates over these leaves that have not been applied yet.
  std::vector<const JoinPredicate*> take_predicates(LeafSet leaves) {
    std::vector<const JoinPredicate*> taken;
    for (std::size_t i = 0; i < applied_.size(); ++i) {
      if (applied_[i] || !is_subset(graph_.predicates[i].leaves, leaves)) continue;
      applied_[i] = true;
      taken.push_back(&graph_.predicates[i]);
    }
    return taken;
  }

  Part with_predicates(Part part) {
    const auto over_part = [&](const JoinPredicate* predicate) { return over(part.columns, predicate->condition); };
    part.relation = under_conjuncts(part.relation, mapped(take_predicates(part.leaves), over_part));
    return part;
  }

  const JoinGraph& graph_;
  const Relations& leaves_;
  std::vector<bool> applied_;  // for each predicate
};

}  // namespace

RelationPtr under_conjuncts(const RelationPtr& relation, Expressions conjuncts) {
  if (conjuncts.empty()) return relation;
  return std::make_shared<Calc>(relation, Calc::Spec{rows::all_of(std::move(conjuncts)), relation->all_columns(), {}},
                                relation->location());
}

RelationPtr assemble_joins(const JoinGraph& graph, const JoinTree& tree, const Relations& leaves) {
  return JoinAssembler(graph, leaves).assemble(tree);
}

}  // namespace weir::sql
