#include <weir/sql/join_merging.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/mapped.hpp>
#include <weir/rows/multiway_join.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/index_relation.hpp>
#include <weir/sql/join_graph.hpp>
#include <weir/sql/join_text.hpp>
#include <weir/sql/multiway_relation.hpp>

namespace weir::sql {
namespace {

using MergedJoins = MultiwayJoin::Spec;

// The values of a link in the plan record.
constexpr std::string_view kMergedLink = "merged";
constexpr std::string_view kSeparateLink = "separate";

/// Returns the relation if it is a join that the multi-way operator can compute, and otherwise null.
const Join* as_mergeable_join(const Relation& relation) {
  const Join* const join = as_regular_join(relation);
  if (join == nullptr || join->clause().type != JoinType::Inner || join->clause().single_match || reads_shared_index(join->clause()))
    return nullptr;
  const std::vector<JoinKey>& keys = join->plan().keys;
  const bool has_plain_key = !keys.empty() && std::ranges::none_of(keys, &JoinKey::null_matches);
  return has_plain_key && join->properties().append_only() && join->clause().condition.is_deterministic() ? join : nullptr;
}

MergedJoins unmerged_side(const Join& join, std::uint32_t side) {
  const RelationPtr& relation = join.clause().sides[side];
  return {.inputs = {{relation, mapped(join.plan().keys, [side](const JoinKey& key) { return key.values[side]; })}},
          .results = first_columns(relation->width())};
}

/// The keys of both sides must be in the order of the join's keys.
MergedJoins with_merged_sides(const Join& join, std::array<MergedJoins, 2> sides) {
  MergedJoins all;
  ColumnList mapping;
  for (const std::uint32_t side : {kLeftSide, kRightSide}) {
    const std::uint32_t first = all.first_column(all.inputs.size());
    for (MultiwayJoin::Input& input : sides[side].inputs) {
      if (!input.time_to_live) input.time_to_live = join.plan().retention[side].time_to_live;
      all.inputs.push_back(std::move(input));
    }
    for (const Expression& conjunct : sides[side].rest) all.rest.push_back(rows::shift_columns(conjunct, first));
    for (const std::uint32_t column : sides[side].results) mapping.push_back(first + column);
  }
  for (const Expression& conjunct : join.plan().rest) all.rest.push_back(rows::renumber(conjunct, mapping));
  all.results = renumbered(join.results(), mapping);
  all.sort_key();
  return all;
}

std::optional<std::uint32_t> position_in_key(const MergedJoins& joins, const Expression& value) {
  for (std::size_t input = 0; input < joins.inputs.size(); ++input) {
    for (std::uint32_t position = 0; position < joins.key_size(); ++position) {
      const Expression member = rows::shift_columns(joins.inputs[input].key[position], joins.first_column(input));
      if (value.is_column() && member.is_column() ? value.index() == member.index() : rows::identity_of(value) == rows::identity_of(member))
        return position;
    }
  }
  return std::nullopt;
}

/// A join that is a side of another join, and has the same key.
struct JoinLink {
  MergedJoins lower;  // with the columns of that side, and its key in the order of the upper join
  std::string key;    // in the plan record
  bool saves_state = false;
};

std::optional<JoinLink> link_below(const Join& upper, std::uint32_t side) {
  const Relation& input = upper.input(side);
  const Relation& below = below_projection(input);
  const Join* const join = as_mergeable_join(below);
  const auto* merged = dynamic_cast<const MultiwayJoin*>(&below);
  if (join == nullptr && merged == nullptr) return std::nullopt;
  MergedJoins lower =
      merged != nullptr ? merged->spec() : with_merged_sides(*join, {unmerged_side(*join, kLeftSide), unmerged_side(*join, kRightSide)});
  if (2 * lower.inputs.size() > rows::MultiwayJoinSpec::kMostInputs) return std::nullopt;
  lower.results = renumbered(selected_columns(input), lower.results);

  ColumnList order;
  for (const JoinKey& key : upper.plan().keys) {
    const std::optional<std::uint32_t> position = position_in_key(lower, rows::renumber(key.values[side], lower.results));
    if (!position) return std::nullopt;
    order.push_back(*position);
  }
  if (order.size() != lower.key_size() || as_set(order).size() != order.size()) return std::nullopt;
  const std::string text = weir::joined(lower.key_texts(), ", ") + (side == kLeftSide ? " left of " : " right of ") +
                           sorted_join_keys(upper.clause(), upper.plan());
  lower.permute_key(order);
  // A residual condition of the lower join would be evaluated again for each row of the other inputs.
  const bool saves_state = lower.rest.empty() && upper.plan().keeps_all_rows() && (join == nullptr || join->plan().keeps_all_rows());
  return JoinLink{std::move(lower), PlanChoices::key_of(PlanChoices::kLink, text), saves_state};
}

class JoinMerger {
 public:
  JoinMerger(const LogicalPlan& plan, const JoinOrdering& ordering) : plan_(plan), readers_(readers_of(plan.sinks)) {
    for (const auto& [key, value] : ordering.stored.trees) {
      if (value == kMergedLink || value == kSeparateLink) settled_[key] = value == kMergedLink;
    }
    merges_new_links_ = ordering.chooses_freely();
  }

  LogicalPlan run() {
    LogicalPlan merged = attempt();
    // If an edit has changed the tables or keys of merged joins, their replacements start without state and may be merged again.
    if (std::ranges::any_of(settled_, [this](const auto& link) { return link.second && !decided_.contains(link.first); })) {
      merges_new_links_ = true;
      merged = attempt();
    }
    while (!is_consistent_) merged = attempt();
    return merged;
  }

  /// Whether each link of the plan is merged, by its key.
  const std::map<std::string, bool>& decided() const { return decided_; }

 private:
  LogicalPlan attempt() {
    decided_.clear();
    is_consistent_ = true;
    return rewrite_plan(plan_, [this](const Relation& old, const RelationPtr& now) {
      const Join* const join = as_mergeable_join(*now);
      return join != nullptr ? merge(old, *join) : now;
    });
  }

  RelationPtr merge(const Relation& old, const Join& join) {
    std::array sides{unmerged_side(join, kLeftSide), unmerged_side(join, kRightSide)};
    for (const std::uint32_t side : {kLeftSide, kRightSide}) {
      std::optional<JoinLink> link = link_below(join, side);
      if (!link) continue;
      const bool is_shared = readers_.at(&old.input(side)).size() > 1 || readers_.at(&below_projection(old.input(side))).size() > 1;
      link->saves_state = link->saves_state && !is_shared;
      if (decide(*link)) sides[side] = std::move(link->lower);
    }
    if (sides[kLeftSide].inputs.size() + sides[kRightSide].inputs.size() == 2) return join.shared_from_this();
    return std::make_shared<MultiwayJoin>(with_merged_sides(join, std::move(sides)), join.properties(), join.location());
  }

  /// The record has one decision for all links with the same key. If they differ, the next attempt merges none of them.
  bool decide(const JoinLink& link) {
    const auto settled = settled_.find(link.key);
    const bool merges = settled != settled_.end() ? settled->second : merges_new_links_ && link.saves_state;
    if (decided_.try_emplace(link.key, merges).first->second != merges) {
      settled_[link.key] = false;
      is_consistent_ = false;
    }
    return merges;
  }

  const LogicalPlan& plan_;
  Readers readers_;
  std::map<std::string, bool> settled_;  // as decided_, for the links whose decision is fixed
  std::map<std::string, bool> decided_;
  bool merges_new_links_ = false;
  bool is_consistent_ = true;
};

}  // namespace

void merge_joins(LogicalPlan& plan, JoinOrdering& ordering) {
  JoinMerger merger(plan, ordering);
  LogicalPlan merged = merger.run();
  if (std::ranges::none_of(merger.decided(), [](const auto& link) { return link.second; })) return;
  for (const auto& [key, merges] : merger.decided()) ordering.made.trees[key] = merges ? kMergedLink : kSeparateLink;
  plan = std::move(merged);
}

}  // namespace weir::sql
