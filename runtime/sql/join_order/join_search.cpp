#include <weir/sql/join_search.hpp>

#include <algorithm>
#include <utility>

namespace weir::sql {
namespace {

constexpr std::size_t kMostSearchedTrees = 10;  // the search looks at 3^n / 2 joins

using Forest = std::vector<JoinTree>;

/// Fewer cross products come first, whatever the cost.
using JoinRank = std::pair<std::size_t, double>;

Forest leaves_of_graph(const JoinGraph& graph) {
  Forest forest;
  for (std::size_t leaf = 0; leaf < graph.leaves.size(); ++leaf) forest.push_back({leaf_set_of(leaf)});
  return forest;
}

/// Returns 0 for a join with a key, 1 for a cross product with a condition, and 2 for one that keeps all pairs.
std::size_t cross_penalty(const JoinGraph& graph, LeafSet a, LeafSet b) {
  if (!graph.is_cross_product(a, b)) return 0;
  const auto connects = [a, b](const JoinPredicate& predicate) {
    return is_subset(predicate.leaves, a | b) && !is_subset(predicate.leaves, a) && !is_subset(predicate.leaves, b);
  };
  return std::ranges::any_of(graph.predicates, connects) ? 1 : 2;
}

std::size_t cross_penalty(const JoinGraph& graph, const JoinTree& tree) {
  if (tree.is_leaf()) return 0;
  const JoinTree& a = tree.sides.front();
  const JoinTree& b = tree.sides.back();
  return cross_penalty(graph, a) + cross_penalty(graph, b) + cross_penalty(graph, a.leaves, b.leaves);
}

/// Joins the two trees with the lowest cost, or the first such pair, until `wanted` trees remain or none can be joined.
template <class CostOf>
Forest joined_greedily(const JoinGraph& graph, std::size_t wanted, const CostOf& cost_of) {
  Forest forest = leaves_of_graph(graph);
  while (forest.size() > wanted) {
    std::optional<JoinRank> best;
    std::array<std::size_t, 2> pair = {};
    for (std::size_t i = 0; i < forest.size(); ++i) {
      for (std::size_t j = i + 1; j < forest.size(); ++j) {
        const LeafSet a = forest[i].leaves;
        const LeafSet b = forest[j].leaves;
        if (!graph.can_join(a, b) || !graph.respects_units(a | b)) continue;
        const std::size_t crosses = cross_penalty(graph, a, b);
        if (best && best->first < crosses) continue;
        if (const JoinRank rank{crosses, cost_of(a | b)}; !best || rank < *best) {
          best = rank;
          pair = {i, j};
        }
      }
    }
    if (!best) break;
    forest[pair[0]] = JoinTree::of(std::move(forest[pair[0]]), std::move(forest[pair[1]]));
    forest.erase(forest.begin() + static_cast<std::ptrdiff_t>(pair[1]));
  }
  return forest;
}

/// Dynamic programming over the subsets of a forest. Source: Vance and Maier, "Rapid Bushy Join-order Optimization with Cartesian
/// Products".
class SubsetSearch {
 public:
  SubsetSearch(const JoinGraph& graph, JoinCosts& costs, Forest forest)
      : graph_(graph), costs_(costs), forest_(std::move(forest)), best_(std::size_t{1} << forest_.size()) {}

  std::optional<JoinTree> run() && {
    for (std::size_t subset = 1; subset < best_.size(); ++subset) {
      Entry& entry = best_[subset];
      entry.leaves = best_[subset & (subset - 1)].leaves | forest_[first_leaf_of(subset)].leaves;
      if (std::has_single_bit(subset)) entry.rank = JoinRank{0, 0};
      else if (graph_.respects_units(entry.leaves)) try_splits(subset);
    }
    return best_.back().rank ? std::optional(tree_of(best_.size() - 1)) : std::nullopt;
  }

 private:
  struct Entry {
    LeafSet leaves = 0;
    std::optional<JoinRank> rank = {};  // empty if the subset cannot be joined
    std::size_t first_part = 0;
  };

  /// The first part never has the last tree of the subset, and the largest first part is tried first. So ties keep the written order.
  void try_splits(std::size_t subset) {
    Entry& entry = best_[subset];
    const std::size_t others = subset ^ std::bit_floor(subset);
    for (std::size_t part = others; part != 0; part = (part - 1) & others) {
      const Entry& a = best_[part];
      const Entry& b = best_[subset ^ part];
      if (!a.rank || !b.rank) continue;
      JoinRank rank{a.rank->first + b.rank->first, a.rank->second + b.rank->second};
      if ((entry.rank && *entry.rank <= rank) || !graph_.can_join(a.leaves, b.leaves)) continue;
      rank.first += graph_.is_cross_product(a.leaves, b.leaves) ? 1 : 0;
      if (entry.rank && *entry.rank <= rank) continue;
      rank.second +=
          costs_.rows(a.leaves) < costs_.rows(b.leaves) ? costs_.of_join(b.leaves, a.leaves) : costs_.of_join(a.leaves, b.leaves);
      if (entry.rank && *entry.rank <= rank) continue;
      entry.rank = rank;
      entry.first_part = part;
    }
  }

  JoinTree tree_of(std::size_t subset) const {
    if (std::has_single_bit(subset)) return forest_[first_leaf_of(subset)];
    return JoinTree::of(tree_of(best_[subset].first_part), tree_of(subset ^ best_[subset].first_part));
  }

  const JoinGraph& graph_;
  JoinCosts& costs_;
  Forest forest_;
  std::vector<Entry> best_;  // for each subset of the forest
};

/// With a residual condition, the cost of a semi join grows faster than its input. With a TTL, the order decides which rows expire.
bool filters_updating_leaf(const JoinGraph& graph, const JoinLeaf& attached) {
  const Join& join = *attached.attached_by;
  return join.clause().type == JoinType::Semi && join.plan().rest.empty() && join.plan().keeps_all_rows() &&
         std::has_single_bit(attached.needs) && !graph.leaves[first_leaf_of(attached.needs)].relation->properties().append_only();
}

bool has_inner_join(const JoinGraph& graph, const JoinTree& tree) {
  const auto is_attached = [&](const JoinTree& side) { return graph.lone_attached(side.leaves) != nullptr; };
  const auto has_one = [&](const JoinTree& side) { return has_inner_join(graph, side); };
  return !tree.is_leaf() && (std::ranges::none_of(tree.sides, is_attached) || std::ranges::any_of(tree.sides, has_one));
}

JoinTree attached_below_inner_joins(const JoinGraph& graph, JoinTree tree, LeafSet leaf) {
  const auto admits = [&](const JoinTree& side) { return graph.can_join(side.leaves, leaf) && graph.respects_units(side.leaves | leaf); };
  const auto side = std::ranges::find_if(tree.sides, admits);
  if (side == tree.sides.end() || !has_inner_join(graph, tree)) return JoinTree::of(std::move(tree), {leaf});
  *side = attached_below_inner_joins(graph, std::move(*side), leaf);
  tree.leaves |= leaf;
  return tree;
}

}  // namespace

JoinTree with_early_semi_joins(const JoinGraph& graph, const JoinTree& tree) {
  if (tree.is_leaf()) return tree;
  JoinTree left = with_early_semi_joins(graph, tree.sides.front());
  JoinTree right = with_early_semi_joins(graph, tree.sides.back());
  const JoinLeaf* const attached = graph.lone_attached(right.leaves);
  if (attached != nullptr && filters_updating_leaf(graph, *attached))
    return attached_below_inner_joins(graph, std::move(left), right.leaves);
  return JoinTree::of(std::move(left), std::move(right));
}

JoinTree connected_tree(const JoinGraph& graph) {
  const std::size_t crosses = cross_penalty(graph, graph.written);
  if (crosses == 0) return graph.written;
  Forest forest = joined_greedily(graph, 1, [](LeafSet /*set*/) { return 0.0; });
  if (forest.size() > 1 || cross_penalty(graph, forest.front()) >= crosses) return graph.written;
  return std::move(forest.front());
}

JoinTree cheapest_tree(const JoinGraph& graph, JoinCosts& costs) {
  Forest forest = joined_greedily(graph, kMostSearchedTrees, [&](LeafSet set) { return costs.rows(set); });
  const std::optional<JoinTree> tree =
      forest.size() > kMostSearchedTrees ? std::nullopt : SubsetSearch(graph, costs, std::move(forest)).run();
  return with_smaller_build_sides(tree ? *tree : connected_tree(graph), costs);
}

JoinTree with_smaller_build_sides(const JoinTree& tree, JoinCosts& costs) {
  if (tree.is_leaf()) return tree;
  JoinTree probe = with_smaller_build_sides(tree.sides.front(), costs);
  JoinTree build = with_smaller_build_sides(tree.sides.back(), costs);
  if (costs.rows(probe.leaves) < costs.rows(build.leaves)) std::swap(probe, build);
  return JoinTree::of(std::move(probe), std::move(build));
}

}  // namespace weir::sql
