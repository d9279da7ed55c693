#include <weir/sql/index_sharing.hpp>

#include <algorithm>
#include <set>

#include <weir/base/mapped.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/index_relation.hpp>
#include <weir/sql/join_graph.hpp>
#include <weir/sql/join_text.hpp>
#include <weir/sql/window_extreme.hpp>

namespace weir::sql {
namespace {

constexpr double kLeastSharedRows = 10'000;  // a smaller table takes about a megabyte, which is no reason to run statements in one task
constexpr char kStoredColumn = 'c';          // precedes the hash of each column in the plan record

/// A side of a join that a shared index could replace.
struct IndexUse {
  const Join* join = nullptr;
  std::uint32_t side = 0;

  const Relation& table() const { return below_projection(join->input(side)); }
  /// Converts columns of the side to those of the table.
  ColumnList in_table(const ColumnList& columns) const { return renumbered(columns, selected_columns(join->input(side))); }
  ColumnList key() const { return as_set(in_table(join->plan().key_columns(side))); }

  /// The filter is part of it, so that a join whose filter was edited is not taken for a reader of the old index.
  std::string record_key() const {
    const auto* calc = dynamic_cast<const Calc*>(&table());
    const std::string filter = calc != nullptr && !calc->condition().is_true() ? calc->input().text_of(calc->condition()) : "";
    return PlanChoices::key_of(PlanChoices::kIndex, sorted_join_keys(join->clause(), join->plan()) + ";" + std::to_string(side) + filter);
  }

  bool is_possible() const {
    const JoinClause& clause = join->clause();
    const JoinPlan& plan = join->plan();
    if (!rows::makes_pairs(clause.type) || rows::counts_matches(clause.type, side) || extreme_filter_of(clause, plan, side)) return false;
    if (plan.retention[side].other_key_is_unique || plan.retention.front().until || plan.retention.back().until) return false;
    // A further condition may need an ordered index of its own.
    if (!plan.rest.empty() && !table().properties().is_unique(key())) return false;
    const auto is_special = [](const JoinKey& one) { return one.null_matches || one.is_window_bound; };
    return !plan.keys.empty() && key().size() == plan.keys.size() && std::ranges::none_of(plan.keys, is_special);
  }
};

/// The readers of an index have one watermark, which must not delay a temporal join above one of them.
std::vector<IndexUse> possible_index_uses(const LogicalPlan& plan) {
  Relations temporal = inputs_first(plan.sinks);
  std::erase_if(temporal, [](const RelationPtr& relation) {
    const auto* join = dynamic_cast<const Join*>(relation.get());
    return join == nullptr || join->plan().strategy != JoinPlan::Strategy::Temporal;
  });
  const Relations timed = inputs_first(temporal);
  std::vector<IndexUse> uses;
  for (const RelationPtr& relation : inputs_first(plan.sinks)) {
    for (const std::uint32_t side : {kRightSide, kLeftSide}) {
      const IndexUse use{as_regular_join(*relation), side};
      if (use.join != nullptr && use.is_possible() && std::ranges::count(timed, relation) == 0) uses.push_back(use);
    }
  }
  return uses;
}

std::string record_of_column(const Relation& table, std::uint32_t column) {
  return PlanChoices::key_of(kStoredColumn, table.columns()[column].origin) + ",";
}

/// Inserts indexes, and keeps the job free of cycles: an index and its readers run in one task, so no reader may feed another.
class IndexInserter {
 public:
  /// Returns the join over the index, or null.
  RelationPtr with_index(const IndexUse& use, const ColumnList& stored) {
    const Join& join = *use.join;
    const RelationPtr made = std::make_shared<SharedIndex>(
        use.table().shared_from_this(), SharedIndex::Spec{use.key(), stored, join.plan().retention[use.side].time_to_live});
    const RelationPtr& index = indexes_.try_emplace({&use.table(), made->identity()}, made).first->second;
    const RelationPtr& other = join.inputs()[1 - use.side];
    if (depends_on(*other, *index)) return nullptr;
    relayed_[index.get()].push_back(other);
    std::vector<Rebuilt> sides(2, {other, first_columns(other->width())});
    sides[use.side] = {index, selected_columns(join.input(use.side))};
    return join.rebuilt(first_columns(join.width()), sides).relation;
  }

 private:
  bool depends_on(const Relation& relation, const Relation& index) {
    std::set<const Relation*> seen;
    for (std::vector<const Relation*> open{&relation}; !open.empty();) {
      const Relation* const next = open.back();
      open.pop_back();
      if (!seen.insert(next).second) continue;
      for (const RelationPtr& input : next->inputs()) open.push_back(input.get());
      for (const RelationPtr& input : relayed_[next]) open.push_back(input.get());
    }
    return seen.contains(&index);
  }

  std::map<std::pair<const Relation*, std::string>, RelationPtr> indexes_;  // by table and identity
  std::map<const Relation*, Relations> relayed_;                            // by index: the other sides of its readers
};

/// Returns the uses of each table and key, the most numerous first. Of a chain of joins with the same table, only the first one counts.
std::vector<std::vector<IndexUse>> grouped_index_uses(const LogicalPlan& plan) {
  std::vector<std::vector<IndexUse>> groups;
  for (const IndexUse& use : possible_index_uses(plan)) {
    const auto traits = [](const IndexUse& one) {
      // A task ends with its last input, so a bounded statement is not combined with an unbounded one.
      return std::tuple(&one.table(), one.key(), one.join->plan().retention[one.side].time_to_live, one.join->properties().bounded);
    };
    const auto found = std::ranges::find(groups, traits(use), [&](const auto& group) { return traits(group.front()); });
    std::vector<IndexUse>& group = found != groups.end() ? *found : groups.emplace_back();
    const auto is_member = [&](const RelationPtr& below) { return std::ranges::count(group, below.get(), &IndexUse::join) > 0; };
    if (group.empty() || std::ranges::none_of(inputs_first({use.join->shared_from_this()}), is_member)) group.push_back(use);
  }
  std::ranges::stable_sort(groups, std::greater(), [](const auto& group) { return group.size(); });
  return groups;
}

}  // namespace

PlanChoices::Entries choose_shared_indexes(const LogicalPlan& plan, Estimator& sizes) {
  PlanChoices::Entries chosen;
  std::set<const Join*> served;
  for (std::vector<IndexUse>& group : grouped_index_uses(plan)) {
    std::erase_if(group, [&](const IndexUse& use) { return served.contains(use.join) || use.join->clause().batch; });
    if (group.size() < 2) continue;
    const Relation& table = group.front().table();
    if (sizes.most_rows(table.shared_from_this()).value_or(kLeastSharedRows) < kLeastSharedRows) continue;
    std::set<std::string> columns;
    for (const IndexUse& use : group) {
      for (const std::uint32_t column : selected_columns(use.join->input(use.side))) columns.insert(record_of_column(table, column));
      served.insert(use.join);
    }
    for (const IndexUse& use : group) chosen.emplace(use.record_key(), weir::joined({columns.begin(), columns.end()}, ""));
  }
  return chosen;
}

PlanChoices::Entries share_indexes(LogicalPlan& plan, const PlanChoices::Entries& choices) {
  const std::vector<IndexUse> uses = possible_index_uses(plan);
  const ColumnUsage usage = column_usage_of(plan.sinks);
  IndexInserter inserter;
  PlanChoices::Entries applied;
  LogicalPlan shared = rewrite_plan(plan, [&](const Relation& old, const RelationPtr& now) {
    for (const IndexUse& use : uses) {
      const auto choice = use.join == &old ? choices.find(use.record_key()) : choices.end();
      if (choice == choices.end()) continue;
      ColumnList stored = first_columns(use.table().width());
      std::erase_if(stored,
                    [&](std::uint32_t column) { return choice->second.find(record_of_column(use.table(), column)) == std::string::npos; });
      if (!std::ranges::includes(stored, as_set(use.in_table(usage.needs.at(&old)[use.side])))) continue;
      if (RelationPtr join = inserter.with_index({as_regular_join(*now), use.side}, stored)) {
        applied.insert(*choice);
        return join;
      }
    }
    return now;
  });
  plan = std::move(shared);
  return applied;
}

}  // namespace weir::sql
