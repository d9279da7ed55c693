#include <weir/sql/index_sharing.hpp>

#include <algorithm>
#include <set>

#include <weir/base/mapped.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/group_by.hpp>
#include <weir/sql/index_relation.hpp>
#include <weir/sql/join_graph.hpp>
#include <weir/sql/join_text.hpp>
#include <weir/sql/ranked_rows.hpp>
#include <weir/sql/window_extreme.hpp>

namespace weir::sql {
namespace {

constexpr double kLeastSharedRows = 10'000;  // a smaller table takes about a megabyte, which is no reason to run statements in one task
constexpr char kStoredColumn = 'c';          // precedes the hash of each column in the plan record

/// A side of a join that a shared index could replace.
struct IndexUse {
  const Join* join = nullptr;
  std::uint32_t side = 0;

  const Relation& rows() const { return below_projection(join->input(side)); }
  /// Returns the rows if they are a filter that only selects columns. Which ones it selects depends on its other readers.
  const Calc* selection() const {
    const auto* calc = dynamic_cast<const Calc*>(&rows());
    const bool selects = calc != nullptr && std::ranges::all_of(calc->results(), &Expression::is_column);
    return selects && calc->condition().is_deterministic() ? calc : nullptr;
  }
  const Relation& table() const { return selection() != nullptr ? rows().input() : rows(); }
  /// Returns the rows with all columns of the table.
  RelationPtr whole_rows() const {
    if (selection() == nullptr) return rows().shared_from_this();
    Calc::Spec spec{selection()->condition(), table().all_columns(), mapped(table().columns(), [](const auto& one) { return one.name; })};
    return std::make_shared<Calc>(table().shared_from_this(), std::move(spec), rows().location());
  }
  std::string filter() const {
    const auto* calc = dynamic_cast<const Calc*>(&rows());
    return calc != nullptr && !calc->condition().is_true() ? calc->input().text_of(calc->condition()) : "";
  }

  /// Columns keep their origins in a subquery, so this text tells it apart from the table that it reads. It is part of the state's name,
  /// and must be the same before and after columns are pruned and joins are merged.
  std::string derivation() const {
    std::string text;
    for (const Relation* below = &table(); !below->inputs().empty(); below = &below->input()) {
      if (below->inputs().size() > 1) return text + " of several inputs";
      if (dynamic_cast<const GroupBy*>(below) != nullptr) text += " of groups";
      if (dynamic_cast<const RankedRows*>(below) != nullptr) text += " of ranked rows";
    }
    return text;
  }

  /// Converts columns of the side to those of the table.
  ColumnList in_table(const ColumnList& columns) const {
    const ColumnList in_rows = renumbered(columns, selected_columns(join->input(side)));
    return selection() != nullptr ? renumbered(in_rows, mapped(selection()->results(), &Expression::index)) : in_rows;
  }
  ColumnList columns() const { return in_table(first_columns(join->input(side).width())); }
  ColumnList key() const { return as_set(in_table(join->plan().key_columns(side))); }

  /// The filter is part of it, so that a join whose filter was edited is not taken for a reader of the old index.
  std::string record_key() const {
    const std::string keys = sorted_join_keys(join->clause(), join->plan());
    return PlanChoices::key_of(PlanChoices::kIndex, keys + ";" + std::to_string(side) + derivation() + filter());
  }

  SharedIndex::Spec spec(const ColumnList& stored) const {
    return {key(), stored, join->plan().retention[side].time_to_live, filter(), derivation(), join->properties().bounded};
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

/// A use with the columns that its index stores.
struct IndexedUse {
  IndexUse use;
  ColumnList stored;

  bool has_columns_for(const ColumnUsage& usage) const {
    const auto needs = usage.needs.find(use.join);
    return needs == usage.needs.end() || std::ranges::includes(stored, as_set(use.in_table(needs->second[use.side])));
  }
};

/// An index may store more columns than its join needs. If its table contains joins, their indexes must have those columns too.
bool can_be_filled(const IndexedUse& index, const std::vector<IndexedUse>& earlier) {
  const RelationPtr relation = std::make_shared<SharedIndex>(index.use.whole_rows(), index.use.spec(index.stored));
  const ColumnUsage usage = column_usage_of({relation});
  return std::ranges::all_of(earlier, [&](const IndexedUse& other) { return other.has_columns_for(usage); });
}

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

/// Inserts indexes, and keeps the job free of cycles: an index and its readers run in one task, so no reader may feed another. Each
/// join gets an index of its own. Equal ones are merged after pruning, which is possible only for those with the same name.
class IndexInserter {
 public:
  /// Returns the join over the index, or null.
  RelationPtr with_index(const IndexUse& use, const ColumnList& stored) {
    const Join& join = *use.join;
    const auto index = std::make_shared<SharedIndex>(use.whole_rows(), use.spec(stored));
    const RelationPtr& other = join.inputs()[1 - use.side];
    if (indexes_before(*other).contains(index->name())) return nullptr;
    relayed_[index->name()].push_back(other);
    std::vector<Rebuilt> sides(2, {other, first_columns(other->width())});
    sides[use.side] = {index, use.columns()};
    return join.rebuilt(first_columns(join.width()), sides).relation;
  }

 private:
  std::set<std::string> indexes_before(const Relation& relation) {
    std::set<std::string> names;
    std::set<const Relation*> seen;
    for (std::vector<const Relation*> open{&relation}; !open.empty();) {
      const Relation* const next = open.back();
      open.pop_back();
      if (!seen.insert(next).second) continue;
      for (const RelationPtr& input : next->inputs()) open.push_back(input.get());
      const auto* index = dynamic_cast<const SharedIndex*>(next);
      if (index == nullptr || !names.insert(index->name()).second) continue;
      for (const RelationPtr& input : relayed_[index->name()]) open.push_back(input.get());
    }
    return names;
  }

  std::map<std::string, Relations> relayed_;  // by the name of an index: the other sides of its readers
};

/// Returns the uses of each table and key, the most numerous first. Of a chain of joins with the same table, only the first one counts.
std::vector<std::vector<IndexUse>> grouped_index_uses(const LogicalPlan& plan) {
  std::vector<std::vector<IndexUse>> groups;
  for (const IndexUse& use : possible_index_uses(plan)) {
    const auto traits = [](const IndexUse& one) { return std::pair(&one.table(), one.spec({})); };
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
      for (const std::uint32_t column : use.columns()) columns.insert(record_of_column(table, column));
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
  std::vector<IndexedUse> inserted;
  PlanChoices::Entries applied;
  LogicalPlan shared = rewrite_plan(plan, [&](const Relation& old, const RelationPtr& now) {
    for (const IndexUse& use : uses) {
      const auto choice = use.join == &old ? choices.find(use.record_key()) : choices.end();
      if (choice == choices.end()) continue;
      ColumnList stored = first_columns(use.table().width());
      std::erase_if(stored,
                    [&](std::uint32_t column) { return choice->second.find(record_of_column(use.table(), column)) == std::string::npos; });
      const IndexedUse index{use, stored};
      if (!index.has_columns_for(usage) || !can_be_filled(index, inserted)) continue;
      if (RelationPtr join = inserter.with_index({as_regular_join(*now), use.side}, stored)) {
        inserted.push_back(index);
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
