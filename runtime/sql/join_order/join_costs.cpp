#include <weir/sql/join_costs.hpp>

#include <algorithm>
#include <functional>

#include <weir/sql/implied_filters.hpp>

namespace weir::sql {
namespace {

constexpr double kBuildCost = 3;       // a row is copied, stored and indexed
constexpr double kResultCost = 1;      // its columns are gathered
constexpr double kFilteredCost = 0.2;  // a runtime filter drops the row at its scan

/// Returns what is known of two values once they are equal.
ColumnEstimate of_equal_values(const ColumnEstimate& first, const ColumnEstimate& next) {
  ColumnEstimate both = next.domain < first.domain ? next : first;
  both.distinct = std::min(first.distinct, next.distinct);
  both.table_rows = first.table_rows;
  return both;
}

double selectivity_of_predicate(const JoinGraph& graph, const JoinPredicate& predicate, const RowEstimate& all) {
  const bool is_of_leaf = std::has_single_bit(predicate.leaves) && graph.lone_attached(predicate.leaves) == nullptr;
  if (predicate.is_in_class || is_of_leaf) return 1;
  double share = all.selectivity(predicate.condition);
  for (LeafSet rest = predicate.condition.is_call("OR") ? predicate.leaves : 0; rest != 0 && share > 0; rest &= rest - 1) {
    const LeafSet leaf = leaf_set_of(first_leaf_of(rest));
    if (graph.lone_attached(leaf) == nullptr) share /= std::max(share, all.selectivity(implied_for_leaf(graph, predicate.condition, leaf)));
  }
  return share;
}

}  // namespace

JoinCosts::JoinCosts(const JoinGraph& graph, const Relations& leaves, Estimator& estimator) : graph_(graph) {
  RowEstimate all;
  for (std::size_t index = 0; index < leaves.size(); ++index) {
    const RowEstimate& estimate = estimator.of(leaves[index]);
    Leaf& leaf = leaves_.emplace_back(Leaf{.rows = estimate.rows});
    for (const ColumnEstimate& column : estimate.columns) leaf.table_rows = std::max(leaf.table_rows, column.table_rows);
    if (const Join* join = graph.leaves[index].attached_by) leaf.effect = estimator.effect_of(*join);
    all.rows = std::max(all.rows, estimate.rows);
    all.columns.insert(all.columns.end(), estimate.columns.begin(), estimate.columns.end());
    all.columns.emplace_back();  // the mark
    largest_first_.push_back(index);
  }
  std::ranges::stable_sort(largest_first_, std::greater(), [this](std::size_t index) { return leaves_[index].table_rows; });
  for (std::size_t of_class = 0; of_class < graph.classes.size(); ++of_class) {
    for (const LeafValue& member : graph.classes[of_class]) {
      std::vector<Member>& members = leaves_[first_leaf_of(member.leaf)].members;
      if (members.empty() || members.back().of_class != of_class) members.push_back({of_class, all.of_value(member.value)});
    }
  }
  selectivities_ =
      mapped(graph.predicates, [&](const JoinPredicate& predicate) { return selectivity_of_predicate(graph, predicate, all); });
}

double JoinCosts::rows(LeafSet set) {
  if (std::has_single_bit(set)) return leaves_[first_leaf_of(set)].rows;
  const auto [entry, is_new] = rows_.try_emplace(set);
  if (is_new) entry->second = joined_rows(set);
  return entry->second;
}

/// The leaves are added in a fixed order, the largest table first, since its columns typically refer to the keys of the others.
double JoinCosts::joined_rows(LeafSet set) const {
  constexpr double kMostJoinedRows = 1e60;
  std::vector<std::optional<ColumnEstimate>> of_classes(graph_.classes.size());
  KeyEstimates keys;
  double result = 1;
  for (const std::size_t index : largest_first_) {
    if (!is_subset(leaf_set_of(index), set)) continue;
    const Leaf& leaf = leaves_[index];
    keys.clear();
    for (const Member& member : leaf.members) {
      std::optional<ColumnEstimate>& known = of_classes[member.of_class];
      if (known) keys.push_back({*known, member.estimate});
      known = known ? of_equal_values(*known, member.estimate) : member.estimate;
    }
    result =
        std::min(kMostJoinedRows, result * (graph_.leaves[index].attached_by != nullptr ? leaf.effect.rows : leaf.rows / key_values(keys)));
  }
  for (std::size_t i = 0; i < selectivities_.size(); ++i) result *= is_subset(graph_.predicates[i].leaves, set) ? selectivities_[i] : 1;
  return std::max(1.0, result);
}

double JoinCosts::of_join(LeafSet probe, LeafSet build) {
  const double probed = rows(probe);
  const double built = rows(build);
  const double result = rows(probe | build);
  double matching = result;  // the probe rows that pass the runtime filters, at most
  bool has_key = true;
  if (const JoinLeaf* attached = graph_.lone_attached(build)) {
    has_key = !attached->attached_by->plan().keys.empty();
    if (attached->attached_by->clause().type != JoinType::Semi) matching = probed;
  } else if (const JoinLeaf* probing = graph_.lone_attached(probe)) {
    has_key = !probing->attached_by->plan().keys.empty();
    matching = built * leaves_[first_leaf_of(probe)].effect.matches;
  } else {
    has_key = graph_.has_key(probe, build);
  }
  const double probing_cost = has_key ? std::min(probed, matching + kFilteredCost * probed) : probed * built;
  return kBuildCost * built + probing_cost + kResultCost * result;
}

}  // namespace weir::sql
