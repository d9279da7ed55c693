#include <weir/sql/join_graph.hpp>

#include <algorithm>
#include <utility>

#include <weir/rows/calls.hpp>
#include <weir/rows/function.hpp>
#include <weir/sql/calc.hpp>

namespace weir::sql {
namespace {

constexpr std::size_t kLargestInlined = 50;  // the size in nodes up to which a result of a Calc is copied into the conditions above it

/// Replaces each column by its value. A column keeps its own type, which may differ in nullability and field names.
Expression over_values(const Expression& expression, const Expressions& values) {
  return rows::rewrite(expression, [&](const Expression& part) -> std::optional<Expression> {
    if (!part.is_column()) return std::nullopt;
    const Expression& value = values[part.index()];
    return value.is_column() ? part.as_column(value.index(), std::string(value.name())) : value;
  });
}

bool computes_values(const Calc& calc) { return !std::ranges::all_of(calc.results(), &Expression::is_column); }

bool can_inline(const Calc& calc) {
  return calc.condition().is_deterministic() && std::ranges::all_of(calc.results(), [](const Expression& result) {
           return result.is_column() ||
                  (result.is_deterministic() && !result.is_guarded() && !result.type().is_nested() && result.size() <= kLargestInlined);
         });
}

class JoinFlattener {
 public:
  explicit JoinFlattener(const std::function<bool(const Relation&)>& may_dissolve) : may_dissolve_(may_dissolve) {}

  JoinGraph flatten(const Join& root) && {
    Part all = add_join(root, Inlining::Allowed);
    graph_.root = &root;
    graph_.results = std::move(all.columns);
    graph_.written = std::move(all.tree);
    return std::move(graph_);
  }

 private:
  /// Only one Calc on each path may compute values, so that expressions do not grow with each level.
  enum class Inlining : std::uint8_t { Allowed, ColumnsOnly };

  /// A relation in terms of the graph.
  struct Part {
    JoinTree tree;
    Expressions columns;
  };

  bool dissolves(const Relation& relation, Inlining inlining) const {
    if (const auto* calc = dynamic_cast<const Calc*>(&relation)) {
      const bool fits = can_inline(*calc) && (inlining == Inlining::Allowed || !computes_values(*calc));
      return fits && as_regular_join(calc->input()) != nullptr && may_dissolve_(*calc) && dissolves(calc->input(), inlining);
    }
    const Join* const join = as_regular_join(relation);
    return join != nullptr && joins_ + 1 < kMostLeaves && can_reorder(*join) && may_dissolve_(*join);
  }

  Part add(const RelationPtr& relation, Inlining inlining) {
    if (!dissolves(*relation, inlining)) return add_leaf(relation);
    const auto* calc = dynamic_cast<const Calc*>(relation.get());
    if (calc == nullptr) return add_join(*as_regular_join(*relation), inlining);
    Part part = add_join(*as_regular_join(calc->input()), computes_values(*calc) ? Inlining::ColumnsOnly : inlining);
    add_predicates(over_values(calc->condition(), part.columns), calc->location());
    part.columns = mapped(calc->results(), [&](const Expression& result) { return over_values(result, part.columns); });
    return part;
  }

  Part add_leaf(const RelationPtr& relation) {
    const auto first = static_cast<std::uint32_t>(graph_.leaf_of_column.size());
    const std::size_t leaf = graph_.leaves.size();
    graph_.leaves.push_back({.relation = relation, .first_column = first});
    graph_.leaf_of_column.resize(first + relation->width() + 1, static_cast<std::uint8_t>(leaf));
    return {{leaf_set_of(leaf)},
            mapped(relation->all_columns(), [&](const Expression& column) { return rows::shift_columns(column, first); })};
  }

  Part add_join(const Join& join, Inlining inlining) {
    ++joins_;
    const JoinClause& clause = join.clause();
    Part left = add(clause.sides[kLeftSide], inlining);
    Part right = clause.type == JoinType::Inner ? add(clause.sides[kRightSide], inlining) : add_leaf(clause.sides[kRightSide]);
    Expressions columns = std::move(left.columns);
    columns.insert(columns.end(), right.columns.begin(), right.columns.end());
    const Expression condition = over_values(clause.condition, columns);
    if (clause.type == JoinType::Inner) add_predicates(condition, clause.location);
    else attach(join, condition, left.tree.leaves);
    protect_unique_side(join.plan(), {left.tree.leaves, right.tree.leaves});
    if (clause.type == JoinType::Mark) {
      columns.resize(clause.first_column(kRightSide));
      columns.push_back(Expression::column(static_cast<std::uint32_t>(graph_.leaf_of_column.size() - 1), join.columns().back().type));
    }
    const Expressions selected = items_at(columns, join.results());
    const auto typed = [&](const Expression& column) { return over_values(column, selected); };
    return {JoinTree::of(std::move(left.tree), std::move(right.tree)), mapped(join.all_columns(), typed)};
  }

  void attach(const Join& join, const Expression& condition, LeafSet left) {
    const LeafSet own = leaf_set_of(graph_.leaves.size() - 1);
    JoinLeaf& leaf = graph_.leaves.back();
    leaf.attached_by = &join;
    leaf.condition = condition;
    const bool can_fail = join.clause().single_match || condition.is_guarded();
    leaf.needs = can_fail ? left : graph_.leaves_of(condition) & ~own;
    links_.push_back(leaf.needs | own);
  }

  void add_predicates(const Expression& condition, const Location& location) {
    const std::size_t first = graph_.predicates.size();
    for (const Expression& conjunct : rows::conjuncts_of(condition)) {
      JoinPredicate predicate{.condition = conjunct, .leaves = graph_.leaves_of(conjunct), .location = location};
      if (const Expression* equality = key_equality_of(conjunct)) {
        predicate.key = {graph_.leaves_of(equality->argument(0)), graph_.leaves_of(equality->argument(1))};
        if (predicate.key[0] == 0 || predicate.key[1] == 0 || (predicate.key[0] & predicate.key[1]) != 0) predicate.key = {};
      }
      if (!std::has_single_bit(predicate.leaves)) add_units(conjunct);
      graph_.predicates.push_back(std::move(predicate));
    }
    for (std::size_t i = first; i < graph_.predicates.size(); ++i) links_.push_back(graph_.predicates[i].leaves);
  }

  /// Each leaf that a failing call reads is first joined with the leaves that restrict it below this conjunct.
  void add_units(const Expression& conjunct) {
    LeafSet read = 0;
    rows::walk(conjunct, [&](const Expression& part) {
      if (part.is_guarded() && part.function().cost == rows::Function::Cost::Guarded) read |= graph_.leaves_of(part);
      return part.is_guarded();
    });
    for (; read != 0; read &= read - 1) {
      const LeafSet unit = linked_with(leaf_set_of(first_leaf_of(read)));
      if (!std::has_single_bit(unit)) graph_.units.push_back(unit);
    }
  }

  LeafSet linked_with(LeafSet set) const {
    for (LeafSet before = 0; before != set;) {
      before = set;
      for (const LeafSet link : links_) set |= (link & set) != 0 ? link : 0;
    }
    return set;
  }

  /// See may_filter_first() in join.cpp.
  void protect_unique_side(const JoinPlan& plan, const std::array<LeafSet, 2>& sides) {
    for (const std::uint32_t side : {kLeftSide, kRightSide}) {
      if (!plan.retention[1 - side].other_key_is_unique || plan.retention[side].other_key_is_unique) continue;
      for (LeafSet rest = sides[side]; rest != 0; rest &= rest - 1) graph_.leaves[first_leaf_of(rest)].takes_filters = false;
    }
  }

  const std::function<bool(const Relation&)>& may_dissolve_;
  JoinGraph graph_;
  std::vector<LeafSet> links_;  // the leaves of each condition so far
  std::size_t joins_ = 0;
};

RelationPtr with_leaves(const Relation& relation, const JoinTree& tree, const Relations& leaves) {
  if (tree.is_leaf()) return leaves[first_leaf_of(tree.leaves)];
  if (relation.inputs().size() == 1) return with_inputs(relation, {with_leaves(relation.input(), tree, leaves)});
  return with_inputs(relation, {with_leaves(relation.input(kLeftSide), tree.sides[kLeftSide], leaves),
                                with_leaves(relation.input(kRightSide), tree.sides[kRightSide], leaves)});
}

bool has_valid_joins(const JoinGraph& graph, const JoinTree& tree) {
  return tree.is_leaf() || (graph.can_join(tree.sides.front().leaves, tree.sides.back().leaves) &&
                            has_valid_joins(graph, tree.sides.front()) && has_valid_joins(graph, tree.sides.back()));
}

}  // namespace

LeafSet JoinGraph::leaves_of(const Expression& expression) const {
  LeafSet set = 0;
  for (const std::uint32_t column : rows::columns_of(expression)) set |= leaf_set_of(leaf_of_column[column]);
  return set;
}

const JoinLeaf* JoinGraph::lone_attached(LeafSet set) const {
  return std::has_single_bit(set) && leaves[first_leaf_of(set)].attached_by != nullptr ? &leaves[first_leaf_of(set)] : nullptr;
}

bool JoinGraph::can_join(LeafSet a, LeafSet b) const {
  const JoinLeaf* const first = lone_attached(a);
  const JoinLeaf* const second = lone_attached(b);
  if (first != nullptr) return second == nullptr && is_subset(first->needs, b);
  return second == nullptr || is_subset(second->needs, a);
}

bool JoinGraph::respects_units(LeafSet set) const {
  return std::ranges::all_of(units, [set](LeafSet unit) { return (unit & set) == 0 || is_subset(unit, set) || is_subset(set, unit); });
}

bool JoinGraph::has_key(LeafSet a, LeafSet b) const {
  const auto is_key = [a, b](const JoinPredicate& predicate) {
    const auto [x, y] = predicate.key;
    return x != 0 && ((is_subset(x, a) && is_subset(y, b)) || (is_subset(x, b) && is_subset(y, a)));
  };
  const auto spans = [a, b](const std::vector<LeafValue>& members) {
    LeafSet set = 0;
    for (const LeafValue& member : members) set |= member.leaf;
    return (set & a) != 0 && (set & b) != 0;
  };
  return std::ranges::any_of(predicates, is_key) || std::ranges::any_of(classes, spans);
}

bool JoinGraph::admits(const JoinTree& tree) const { return tree.leaves == written.leaves && has_valid_joins(*this, tree); }

RelationPtr JoinGraph::as_written(const Relations& replacements) const { return with_leaves(*root, written, replacements); }

const Relation& below_projection(const Relation& relation) {
  const auto* calc = dynamic_cast<const Calc*>(&relation);
  const bool selects = calc != nullptr && calc->condition().is_true() && std::ranges::all_of(calc->results(), &Expression::is_column);
  return selects ? calc->input() : relation;  // NOLINT(bugprone-return-const-ref-from-parameter): relations are never temporaries
}

ColumnList selected_columns(const Relation& relation) {
  if (&below_projection(relation) == &relation) return first_columns(relation.width());
  return mapped(static_cast<const Calc&>(relation).results(), &Expression::index);
}

const Join* as_regular_join(const Relation& relation) {
  const auto* join = dynamic_cast<const Join*>(&relation);
  return join != nullptr && join->plan().strategy == JoinPlan::Strategy::Regular ? join : nullptr;
}

bool can_reorder(const Join& join) {
  const JoinClause& clause = join.clause();
  return !rows::preserves(clause.type, kRightSide) && clause.condition.is_deterministic();
}

JoinGraph join_graph_of(const Join& root, const std::function<bool(const Relation&)>& may_dissolve) {
  return JoinFlattener(may_dissolve).flatten(root);
}

}  // namespace weir::sql
