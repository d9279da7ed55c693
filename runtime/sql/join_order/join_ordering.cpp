#include <weir/sql/join_ordering.hpp>

#include <algorithm>
#include <set>
#include <utility>

#include <weir/base/hash.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/implied_filters.hpp>
#include <weir/sql/join_assembly.hpp>
#include <weir/sql/join_search.hpp>

namespace weir::sql {
namespace {

/// Returns the sorted names of the tables below a relation.
std::string tables_below(const RelationPtr& relation) {
  std::set<std::string> names;
  for (const RelationPtr& below : inputs_first({relation})) {
    if (const auto* scan = dynamic_cast<const Scan*>(below.get())) names.insert(scan->table().table.connected.spec().name);
  }
  return weir::joined({names.begin(), names.end()}, ",");
}

/// Describes what an order depends on apart from sizes: the tables, and which of them have an equality. An edit of a filter or of the
/// select list does not change the text, so the job keeps its order.
std::string shape_of_graph(const JoinGraph& graph) {
  std::string text;
  for (const JoinLeaf& leaf : graph.leaves) text += tables_below(leaf.relation) + (leaf.attached_by != nullptr ? "+" : ";");
  std::set<LeafSet> keys;
  for (const JoinPredicate& predicate : graph.predicates) {
    if (predicate.key[0] != 0) keys.insert(predicate.leaves);
  }
  for (const LeafSet key : keys) text += std::to_string(key) + ";";
  return text;
}

/// Returns true if `test` holds for the relation, or for one that it reaches through Calcs and the joins of a graph. A large tree is
/// searched only in part.
template <class Test>
bool any_joined(const Relation& top, const Test& test) {
  std::vector<const Relation*> open{&top};
  for (std::size_t next = 0; next < open.size() && next < 4 * kMostLeaves; ++next) {
    const Relation& relation = *open[next];
    if (test(relation)) return true;
    const Join* const join = as_regular_join(relation);
    if (join != nullptr ? !can_reorder(*join) : dynamic_cast<const Calc*>(&relation) == nullptr) continue;
    for (const RelationPtr& input : relation.inputs()) open.push_back(input.get());
  }
  return false;
}

bool is_keyless_inner_join(const Relation& relation) {
  const Join* const join = as_regular_join(relation);
  return join != nullptr && join->clause().type == JoinType::Inner && join->plan().keys.empty();
}

bool has_broadcast_hint(const Relation& relation) {
  const Join* const join = as_regular_join(relation);
  return join != nullptr && join->clause().is_broadcast;
}

bool is_costly_to_repeat(const Relation& relation) {
  if (const auto* scan = dynamic_cast<const Scan*>(&relation)) return !scan->table().reading.columnar;
  const Join* const join = as_regular_join(relation);
  return join != nullptr ? !can_reorder(*join) : dynamic_cast<const Calc*>(&relation) == nullptr;
}

class JoinOrderer {
 public:
  JoinOrderer(const LogicalPlan& plan, JoinOrdering& ordering)
      : owners(plan.owners), ordering_(ordering), readers_(readers_of(plan.sinks)), batch_(plan.batch_operators) {}

  RelationPtr ordered(const RelationPtr& relation) {
    if (const auto done = done_.find(relation.get()); done != done_.end()) return done->second;
    const Join* const join = as_regular_join(*relation);
    RelationPtr result;
    if (join != nullptr && can_reorder(*join) && (batch_ || !has_own_ttls(*join))) {
      result = order_graph(*join);
    } else {
      result = with_inputs(*relation, mapped(relation->inputs(), [this](const RelationPtr& input) { return ordered(input); }));
      if (join != nullptr && batch_) result = with_build_side(static_cast<const Join&>(*result), owner_of(*join));
    }
    if (const auto owner = owners.find(relation); owner != owners.end()) claim(owners, result, owner->second);
    return done_[relation.get()] = result;
  }

  Owners owners;
  std::map<std::string, std::string> trees;  // as in PlanChoices

 private:
  static bool has_own_ttls(const Join& join) { return join.clause().time_to_live[kLeftSide] != join.clause().time_to_live[kRightSide]; }

  std::string owner_of(const Relation& relation) const {
    const auto owner = owners.find(relation.shared_from_this());
    return owner == owners.end() ? "" : owner->second;
  }

  /// A relation with other readers is computed again only if it has a cross product, or if its tables are cheap to read again. Then the
  /// filters of each reader reach those tables.
  bool may_dissolve(const Relation& relation, const Join& root) const {
    const Join* const join = as_regular_join(relation);
    if (!batch_ && join != nullptr && join->clause().time_to_live != root.clause().time_to_live) return false;
    return readers_.at(&relation).size() == 1 || any_joined(relation, is_keyless_inner_join) ||
           (batch_ && !any_joined(relation, is_costly_to_repeat));
  }

  RelationPtr order_graph(const Join& root) {
    JoinGraph graph = join_graph_of(root, [&](const Relation& relation) { return may_dissolve(relation, root); });
    for (JoinLeaf& leaf : graph.leaves) leaf.takes_filters = leaf.takes_filters || batch_;
    add_filters_of_disjunctions(graph);
    if (batch_) add_equivalences(graph);
    const Relations leaves =
        mapped(graph.leaves, [this](const JoinLeaf& leaf) { return under_conjuncts(ordered(leaf.relation), leaf.implied); });

    const bool has_implied = std::ranges::any_of(graph.leaves, [](const JoinLeaf& leaf) { return !leaf.implied.empty(); });
    const std::string key = next_key(owner_of(root) + "/" + shape_of_graph(graph));
    std::optional<JoinTree> tree = stored_tree(key);
    if (!tree || !graph.admits(*tree)) tree = choose_tree(graph, leaves);
    const std::string text = text_of_tree(*tree);
    if (batch_ || has_implied || text != text_of_tree(graph.written) || text != text_of_tree(connected_tree(graph))) trees[key] = text;
    if (batch_ || text != text_of_tree(graph.written)) return assemble_joins(graph, *tree, leaves);
    const RelationPtr result = graph.as_written(leaves);
    inherit_owners(root.shared_from_this(), result, graph.written);
    return result;
  }

  JoinTree choose_tree(const JoinGraph& graph, Relations leaves) {
    if (!batch_ && ordering_.chooses_freely() && !any_joined(*graph.root, has_broadcast_hint))
      return with_early_semi_joins(graph, connected_tree(graph));
    if (!batch_) return ordering_.reorders ? connected_tree(graph) : graph.written;
    for (const JoinPredicate& predicate : graph.predicates) {
      if (!std::has_single_bit(predicate.leaves) || graph.lone_attached(predicate.leaves) != nullptr) continue;
      const std::size_t leaf = first_leaf_of(predicate.leaves);
      leaves[leaf] =
          under_conjuncts(leaves[leaf], {rows::shift_columns(predicate.condition, -std::int64_t{graph.leaves[leaf].first_column})});
    }
    JoinCosts costs(graph, leaves, ordering_.estimator);
    return ordering_.reorders ? cheapest_tree(graph, costs) : with_smaller_build_sides(graph.written, costs);
  }

  /// For a join that stays where it is.
  RelationPtr with_build_side(const Join& join, const std::string& owner) {
    JoinClause clause = join.clause();
    const std::string key = next_key(owner + "/" + tables_below(clause.sides[kLeftSide]) + "|" + tables_below(clause.sides[kRightSide]));
    const auto rows_of = [&](std::uint32_t side) { return ordering_.estimator.of(clause.sides[side]).rows; };
    const std::optional<JoinTree> stored = stored_tree(key);
    const bool builds_left =
        stored && !stored->is_leaf() ? stored->sides.back().leaves == leaf_set_of(kLeftSide) : rows_of(kLeftSide) < rows_of(kRightSide);
    clause.build_side = builds_left ? kLeftSide : kRightSide;
    trees[key] = text_of_tree(JoinTree::of({leaf_set_of(1 - clause.build_side)}, {leaf_set_of(clause.build_side)}));
    return std::make_shared<Join>(std::move(clause), join.plan(), join.results());
  }

  /// Graphs of equal shape are told apart by their position in the plan.
  std::string next_key(const std::string& shape) {
    return std::to_string(static_cast<std::uint32_t>(hash_bytes(shape + "#" + std::to_string(++shapes_[shape]))));
  }

  std::optional<JoinTree> stored_tree(const std::string& key) const {
    const PlanChoices& stored = ordering_.stored;
    const auto found = stored.trees.find(key);
    if (found == stored.trees.end() || batch_ != (stored.kind == PlanChoices::Kind::Batch)) return std::nullopt;
    return parse_join_tree(found->second);
  }

  /// The joins of a graph may have been written in different views, which their state names keep.
  void inherit_owners(const RelationPtr& old, const RelationPtr& now, const JoinTree& tree) {
    if (tree.is_leaf()) return;
    for (std::size_t i = 0; i < old->inputs().size(); ++i)
      inherit_owners(old->inputs()[i], now->inputs()[i], old->inputs().size() == 1 ? tree : tree.sides[i]);
    if (const auto owner = owners.find(old); owner != owners.end()) claim(owners, now, owner->second);
  }

  JoinOrdering& ordering_;
  Readers readers_;
  bool batch_;
  std::map<const Relation*, RelationPtr> done_;
  std::map<std::string, int> shapes_;  // how often each has occurred
};

}  // namespace

bool order_joins(LogicalPlan& plan, JoinOrdering& ordering) {
  using Kind = PlanChoices::Kind;
  JoinOrderer orderer(plan, ordering);
  Relations sinks = mapped(plan.sinks, [&](const RelationPtr& sink) { return orderer.ordered(sink); });
  ordering.made = {plan.batch_operators ? Kind::Batch : Kind::Streaming, std::move(orderer.trees)};
  if (ordering.made.trees.empty()) return false;
  // State from an earlier version pins the written plan only if this version would plan another.
  if (ordering.stored.kind == Kind::Written) {
    ordering.made = {Kind::Written};
    return false;
  }
  plan.sinks = std::move(sinks);
  plan.owners = std::move(orderer.owners);
  return true;
}

}  // namespace weir::sql
