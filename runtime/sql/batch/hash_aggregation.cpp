#include <weir/sql/hash_aggregation.hpp>

#include <algorithm>
#include <utility>

#include <weir/rows/calls.hpp>
#include <weir/rows/hash_groups.hpp>
#include <weir/sql/batch_rewriter.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/grouping_sets.hpp>
#include <weir/sql/hash_group_by.hpp>
#include <weir/sql/union_all.hpp>

namespace weir::sql {
namespace {

constexpr std::size_t kMostAggregatedSets = 64;  // each becomes an operator

bool has_distinct(const BoundAggregate& aggregate) { return aggregate.call.distinct; }

/// Returns the calls over another relation, where `places` has the new index of each column.
std::vector<BoundAggregate> calls_over(const std::vector<BoundAggregate>& calls, const Relation& input, const ColumnList& places) {
  return mapped(calls, [&](const BoundAggregate& call) {
    return call.with_inputs(mapped(call.inputs(), [&](const Expression& value) { return input.column(places[value.index()]); }));
  });
}

/// Returns null unless all calls with DISTINCT have the same arguments and the same FILTER.
RelationPtr with_distinct_values_first(const GroupBy& groups) {
  const GroupBy::Spec& spec = groups.spec();
  ColumnList order = first_columns(spec.calls.size());
  const auto distinct = std::ranges::stable_partition(order, [&](std::uint32_t call) { return !has_distinct(spec.calls[call]); });
  const BoundAggregate& first = spec.calls[distinct.front()];
  const auto differs = [&](std::uint32_t call) {
    return spec.calls[call].arguments != first.arguments || spec.calls[call].filter != first.filter;
  };
  if (std::ranges::any_of(distinct, differs)) return nullptr;

  GroupBy::Spec lower{.keys = spec.keys, .calls = spec.calls, .at_end = true};
  std::erase_if(lower.calls, has_distinct);
  for (const Expression& value : first.inputs()) lower.keys.push_back(value.index());
  lower.keys = as_set(std::move(lower.keys));
  const RelationPtr values = std::make_shared<HashGroupBy>(
      groups.inputs().front(), HashGroupBy::Spec{.groups = lower, .output = HashGroupBy::Output::Partial}, groups.location());

  // A partial row has the cells of the first calls, so those with DISTINCT come last.
  GroupBy::Spec upper = spec;
  upper.calls = calls_over(items_at(spec.calls, order), *values, first_columns(values->width()));
  ColumnList columns = first_columns(spec.keys.size());
  for (const std::uint32_t place : inverse_mapping(order, order.size()))
    columns.push_back(static_cast<std::uint32_t>(spec.keys.size()) + place);
  return with_columns(std::make_shared<HashGroupBy>(values, HashGroupBy::Spec{.groups = upper, .merges = true}, groups.location()),
                      columns);
}

/// Computes each grouping set from the partial rows of the smallest set that contains it, or else from the input.
class SetCascade {
 public:
  /// `places` has, for each input column of `groups`, its index among the columns of `copies`.
  SetCascade(const GroupBy& groups, const Relation& copies, ColumnList places)
      : groups_(groups), input_(copies.inputs().front()), copies_(*copied_sets_of(copies)), places_(std::move(places)) {}

  RelationPtr plan() && {
    ColumnList order = first_columns(copies_.sets.size());
    std::ranges::stable_sort(order, std::greater(), [this](std::uint32_t set) { return copies_.sets[set].size(); });
    return union_all(mapped(order, [this](std::uint32_t set) { return results_of(set); }), groups_.location());
  }

 private:
  /// Returns the column of input_ that a key of groups_ is in this set. Returns kNoColumn if the set lacks it, or if it is the set's number.
  std::uint32_t column_in(std::uint32_t set, std::uint32_t key) const {
    if (places_[key] < input_->width()) return places_[key];
    const auto varying = static_cast<std::uint32_t>(places_[key] - input_->width());
    return std::ranges::count(copies_.sets[set], varying) > 0 ? copies_.keys[varying] : kNoColumn;
  }

  RelationPtr aggregate_by(const ColumnList& keys) {
    const auto finer = std::find_if(planned_.rbegin(), planned_.rend(),
                                    [&](const auto& other) { return std::ranges::includes(other->spec().groups.keys, keys); });
    const bool merges = finer != planned_.rend();
    const RelationPtr source = merges ? with_columns(*finer, first_columns(input_->width() + 1)) : input_;
    const GroupBy::Spec spec{.keys = keys, .calls = calls_over(groups_.spec().calls, *source, places_), .at_end = true};
    return planned_.emplace_back(
        std::make_shared<HashGroupBy>(source, HashGroupBy::Spec{spec, merges, HashGroupBy::Output::Both}, groups_.location()));
  }

  RelationPtr results_of(std::uint32_t set) {
    const ColumnList& keys = groups_.spec().keys;
    const ColumnList columns = mapped(keys, [&](std::uint32_t key) { return column_in(set, key); });
    ColumnList present = as_set(columns);
    std::erase(present, kNoColumn);
    const RelationPtr aggregate = aggregate_by(present);
    Expressions results;
    for (std::size_t i = 0; i < keys.size(); ++i) {
      if (columns[i] != kNoColumn) results.push_back(aggregate->column(columns[i]));
      else if (places_[keys[i]] == input_->width() + copies_.keys.size()) results.push_back(rows::integer_of(set + 1));
      else results.push_back(rows::null_of(groups_.columns()[i].type));
    }
    for (auto column = static_cast<std::uint32_t>(input_->width() + 1); column < aggregate->width(); ++column)
      results.push_back(aggregate->column(column));
    return projected(aggregate, std::move(results), mapped(groups_.columns(), &Attribute::name), groups_.location());
  }

  const GroupBy& groups_;
  const RelationPtr input_;
  const CopiedSets& copies_;
  const ColumnList places_;
  std::vector<std::shared_ptr<const HashGroupBy>> planned_;  // the finer sets come first
};

/// Returns null unless the input consists of the copies for grouping sets.
RelationPtr with_cascade_of_sets(const GroupBy& groups) {
  const Relation* copies = &groups.input();
  ColumnList places = first_columns(copies->width());
  if (const auto* calc = dynamic_cast<const Calc*>(copies)) {
    if (!calc->condition().is_true() || !std::ranges::all_of(calc->results(), &Expression::is_column)) return nullptr;
    places = mapped(calc->results(), &Expression::index);
    copies = &calc->input();
  }
  const CopiedSets* const sets = copied_sets_of(*copies);
  if (sets == nullptr || sets->sets.size() > kMostAggregatedSets) return nullptr;
  return SetCascade(groups, *copies, std::move(places)).plan();
}

}  // namespace

RelationPtr with_hash_aggregates(const RelationPtr& relation) {
  if (is_final_rows(*relation) && relation->input().properties().append_only()) return relation->inputs().front();
  const auto* groups = dynamic_cast<const GroupBy*>(relation.get());
  if (groups == nullptr || !groups->spec().at_end) return relation;
  const HashGroupBy::Spec spec{.groups = groups->spec()};
  const rows::AggregateSpec aggregate = aggregate_spec_of(groups->input(), spec);
  if (!rows::can_hash_aggregate(aggregate)) return relation;
  const bool can_merge = rows::can_merge_partial_rows(aggregate);
  if (std::ranges::any_of(spec.groups.calls, has_distinct)) {
    rows::AggregateSpec by_values = aggregate;
    for (const rows::AggregateCall& call : aggregate.calls) {
      if (call.distinct) std::ranges::copy(call.arguments, std::back_inserter(by_values.key.key));
    }
    const RelationPtr two_levels = can_merge && rows::can_hash_aggregate(by_values) ? with_distinct_values_first(*groups) : nullptr;
    return two_levels ? two_levels : relation;
  }
  const RelationPtr cascade = can_merge ? with_cascade_of_sets(*groups) : nullptr;
  return cascade ? cascade : std::make_shared<HashGroupBy>(groups->inputs().front(), spec, groups->location());
}

}  // namespace weir::sql
