#include <weir/sql/implied_filters.hpp>

#include <algorithm>
#include <utility>

#include <weir/rows/calls.hpp>

namespace weir::sql {
namespace {

void add_implied(JoinGraph& graph, LeafSet leaf, const Expression& condition) {
  JoinLeaf& target = graph.leaves[first_leaf_of(leaf)];
  for (const Expression& conjunct : rows::conjuncts_of(condition))
    target.implied.push_back(rows::shift_columns(conjunct, -std::int64_t{target.first_column}));
}

void add_filter_of_disjunction(JoinGraph& graph, const Expression& conjunct, LeafSet leaf) {
  if (conjunct.is_call("OR") && graph.leaves_of(conjunct) != leaf && graph.leaves[first_leaf_of(leaf)].takes_filters)
    add_implied(graph, leaf, implied_for_leaf(graph, conjunct, leaf));
}

/// Returns the two values of an equality if each is over one leaf, and can stand in for the other.
std::optional<std::array<LeafValue, 2>> equal_values_of(const JoinGraph& graph, const Expression& conjunct) {
  if (!conjunct.is_call("=") || conjunct.is_guarded()) return std::nullopt;
  std::array<LeafValue, 2> values;
  for (std::size_t i = 0; i < values.size(); ++i) {
    values[i] = {without_widening(conjunct.argument(i)), graph.leaves_of(conjunct.argument(i))};
    const rows::DataType& type = values[i].value.type();
    if (!std::has_single_bit(values[i].leaf) || type.is_real() || type.is_nested()) return std::nullopt;
  }
  return values;
}

/// Returns the index of the class that has the value, which may be a new one.
std::size_t class_of_value(JoinGraph& graph, const LeafValue& value) {
  const auto has_it = [&](const std::vector<LeafValue>& members) {
    return std::ranges::count(members, value.value, &LeafValue::value) > 0;
  };
  const auto index = static_cast<std::size_t>(std::ranges::find_if(graph.classes, has_it) - graph.classes.begin());
  if (index == graph.classes.size()) graph.classes.push_back({value});
  return index;
}

/// Returns false if the conjunct is not an equality between two leaves of inner joins.
bool add_to_classes(JoinGraph& graph, const Expression& conjunct) {
  const auto values = equal_values_of(graph, conjunct);
  if (!values || values->front().leaf == values->back().leaf) return false;
  if (graph.lone_attached(values->front().leaf) != nullptr || graph.lone_attached(values->back().leaf) != nullptr) return false;
  const std::size_t a = class_of_value(graph, values->front());
  const std::size_t b = class_of_value(graph, values->back());
  if (a == b) return true;
  std::vector<LeafValue>& kept = graph.classes[std::min(a, b)];
  const auto merged = graph.classes.begin() + static_cast<std::ptrdiff_t>(std::max(a, b));
  kept.insert(kept.end(), merged->begin(), merged->end());
  graph.classes.erase(merged);
  return true;
}

/// simplify_condition() has factored out the conjuncts that all arms of a disjunction share, unless some arms write `b = a` for `a = b`.
Expressions equalities_of_all_arms(const Expression& disjunction) {
  Expressions common = rows::conjuncts_of(disjunction.argument(0));
  std::erase_if(common, [&](const Expression& equality) {
    if (!equality.is_call("=")) return true;
    const auto is_same = [&](const Expression& other) {
      return other.is_call("=") && std::ranges::is_permutation(other.arguments(), equality.arguments());
    };
    const auto has_it = [&](const Expression& arm) { return std::ranges::any_of(rows::conjuncts_of(arm), is_same); };
    return !std::ranges::all_of(disjunction.arguments(), has_it);
  });
  return common;
}

void collect_classes(JoinGraph& graph) {
  for (JoinPredicate& predicate : graph.predicates) {
    predicate.is_in_class = add_to_classes(graph, predicate.condition);
    if (!predicate.condition.is_call("OR")) continue;
    for (const Expression& equality : equalities_of_all_arms(predicate.condition)) add_to_classes(graph, equality);
  }
}

std::optional<Expression> own_constant(const JoinGraph& graph, const LeafValue& member) {
  const JoinLeaf& leaf = graph.leaves[first_leaf_of(member.leaf)];
  if (!member.value.is_column() || leaf.attached_by != nullptr) return std::nullopt;
  return leaf.relation->columns()[member.value.index() - leaf.first_column].constant;
}

/// Returns the constant that a value, or any member of its class, has in all rows.
std::optional<Expression> constant_of_class(const JoinGraph& graph, const LeafValue& value) {
  for (const std::vector<LeafValue>& members : graph.classes) {
    if (std::ranges::count(members, value.value, &LeafValue::value) == 0) continue;
    for (const LeafValue& member : members) {
      if (std::optional<Expression> constant = own_constant(graph, member)) return constant;
    }
  }
  return own_constant(graph, value);
}

void add_filters_of_class(JoinGraph& graph, const std::vector<LeafValue>& members) {
  const std::optional<Expression> constant = constant_of_class(graph, members.front());
  for (const LeafValue& member : members) {
    const LeafValue& first = *std::ranges::find(members, member.leaf, &LeafValue::leaf);
    if (&first != &member) add_implied(graph, member.leaf, rows::equals(first.value, member.value));
    if (constant && !own_constant(graph, member)) add_implied(graph, member.leaf, rows::equals(member.value, *constant));
  }
}

/// Only the rows of an attached leaf that can match matter.
void add_constants_of_attached(JoinGraph& graph, std::size_t leaf) {
  for (const Expression& conjunct : rows::conjuncts_of(graph.leaves[leaf].condition)) {
    std::optional<std::array<LeafValue, 2>> values = equal_values_of(graph, conjunct);
    if (!values) continue;
    auto& [own, other] = *values;
    if (own.leaf != leaf_set_of(leaf)) std::swap(own, other);
    const std::optional<Expression> constant = own.leaf == leaf_set_of(leaf) ? constant_of_class(graph, other) : std::nullopt;
    if (constant) add_implied(graph, own.leaf, rows::equals(own.value, *constant));
  }
}

}  // namespace

Expression implied_for_leaf(const JoinGraph& graph, const Expression& condition, LeafSet leaf) {
  if (!condition.is_guarded() && graph.leaves_of(condition) == leaf) return condition;
  if (!condition.is_call("AND") && !condition.is_call("OR")) return rows::boolean_of(true);
  Expressions parts = mapped(condition.arguments(), [&](const Expression& part) { return implied_for_leaf(graph, part, leaf); });
  if (condition.is_call("AND")) return rows::all_of(std::move(parts));
  return std::ranges::any_of(parts, &Expression::is_true) ? rows::boolean_of(true) : rows::any_of(std::move(parts));
}

void add_filters_of_disjunctions(JoinGraph& graph) {
  for (std::size_t leaf = 0; leaf < graph.leaves.size(); ++leaf) {
    const LeafSet own = leaf_set_of(leaf);
    if (graph.leaves[leaf].attached_by != nullptr) {
      for (const Expression& conjunct : rows::conjuncts_of(graph.leaves[leaf].condition)) add_filter_of_disjunction(graph, conjunct, own);
      continue;
    }
    for (const JoinPredicate& predicate : graph.predicates) {
      if (is_subset(own, predicate.leaves)) add_filter_of_disjunction(graph, predicate.condition, own);
    }
  }
}

void add_equivalences(JoinGraph& graph) {
  collect_classes(graph);
  for (const std::vector<LeafValue>& members : graph.classes) add_filters_of_class(graph, members);
  for (std::size_t leaf = 0; leaf < graph.leaves.size(); ++leaf) {
    if (graph.leaves[leaf].attached_by != nullptr) add_constants_of_attached(graph, leaf);
  }
}

}  // namespace weir::sql
