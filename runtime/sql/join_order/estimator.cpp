#include <weir/sql/estimator.hpp>

#include <algorithm>
#include <cmath>

#include <weir/rows/calls.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/group_by.hpp>
#include <weir/sql/optimiser.hpp>
#include <weir/sql/ranked_rows.hpp>
#include <weir/sql/union_all.hpp>
#include <weir/sql/values.hpp>
#include <weir/tables/table_statistics.hpp>

namespace weir::sql {
namespace {

constexpr double kRowsOfUnknownTable = 1e6;
constexpr double kLeastUnmatchedShare = 0.1;  // an anti join is written because some rows have no match

ColumnEstimate column_of_statistics(const rows::ColumnStatistics& known, const rows::DataType& type, double rows) {
  ColumnEstimate column = unknown_column(rows);
  if (known.min && known.max && std::isfinite(*known.max - *known.min) && *known.min <= *known.max) {
    column.min = in_common_unit(*known.min, type);
    column.max = in_common_unit(*known.max, type);
    if (!type.is_real()) column.distinct = std::min(rows, *known.max - *known.min + 1);
  }
  if (known.distinct) column.distinct = std::clamp(*known.distinct, 1.0, column.distinct);
  column.domain = column.distinct;
  column.is_counted = known.distinct.has_value();
  column.null_share = std::clamp(known.null_share, 0.0, 1.0);
  return column;
}

RowEstimate estimate_of_calc(const Calc& calc, RowEstimate input) {
  input.filter(calc.condition());
  input.columns = mapped(calc.results(), [&](const Expression& result) { return input.of_value(result); });
  return input;
}

double groups_of(const RowEstimate& input, const ColumnList& keys) {
  double groups = 1;
  for (const std::uint32_t key : keys) groups = std::min(input.rows, groups * input.columns[key].distinct);
  return groups;
}

RowEstimate estimate_of_groups(const GroupBy& relation, const RowEstimate& input) {
  const GroupBy::Spec& spec = relation.spec();
  RowEstimate groups{spec.windowing ? input.rows : groups_of(input, spec.keys), items_at(input.columns, spec.keys), input.is_guess};
  for (ColumnEstimate& key : groups.columns) key.table_rows = groups.rows;
  ColumnEstimate aggregate = unknown_column(groups.rows);
  aggregate.is_aggregate = true;
  groups.columns.resize(relation.width(), aggregate);
  return groups;
}

}  // namespace

const RowEstimate& Estimator::of(const RelationPtr& relation) {
  if (const auto known = estimates_.find(relation); known != estimates_.end()) return known->second;
  RowEstimate made = estimate(*relation);
  if (relation->properties().is_unique({})) made.resize(1);
  return estimates_[relation] = std::move(made);
}

std::optional<double> Estimator::most_rows(const RelationPtr& relation) {
  if (!relation->properties().bounded) return std::nullopt;
  double most = 0;
  for (const RelationPtr& below : inputs_first({relation})) {
    if (of(below).is_guess) return std::nullopt;
    most = std::max(most, of(below).rows);
  }
  return most;
}

RowEstimate Estimator::estimate(const Relation& relation) {
  if (const auto* scan = dynamic_cast<const Scan*>(&relation)) return of_scan(*scan);
  if (const auto* calc = dynamic_cast<const Calc*>(&relation)) return estimate_of_calc(*calc, of(relation.inputs().front()));
  if (const auto* groups = dynamic_cast<const GroupBy*>(&relation)) return estimate_of_groups(*groups, of(relation.inputs().front()));
  if (const auto* join = dynamic_cast<const Join*>(&relation); join != nullptr && join->clause().reading == JoinClause::Reading::Stream)
    return of_join(*join);
  return is_union_all(relation) ? of_union(relation) : of_other(relation);
}

RowEstimate Estimator::of_scan(const Scan& scan) {
  const rows::ConnectedTable& table = scan.table().table.connected;
  const auto [entry, is_new] = tables_.try_emplace(scan.table().identity);
  if (is_new && statistics_ == Statistics::Read) entry->second = table.statistics();
  // An empty table may be one that an earlier job of the script will fill.
  const rows::TableStatistics* const known = entry->second && entry->second->rows > 0 ? entry->second.get() : nullptr;
  RowEstimate result{known != nullptr ? std::max(1.0, known->rows) : kRowsOfUnknownTable, {}, known == nullptr};
  for (std::uint32_t column = 0; column < scan.width(); ++column) {
    const rows::FieldPath* const path = scan.path_of(column);
    const bool is_stored = path != nullptr && path->size() == 1;
    rows::ColumnStatistics statistics;
    if (is_stored && known != nullptr && path->front() < known->columns.size()) statistics = known->columns[path->front()];
    if (is_stored && table.spec().primary_key == ColumnList{path->front()}) statistics.distinct = result.rows;
    result.columns.push_back(column_of_statistics(statistics, scan.columns()[column].type, result.rows));
  }
  return result;
}

RowEstimate Estimator::of_pairs(const JoinClause& clause) {
  RowEstimate pairs = of(clause.sides[kLeftSide]);
  const RowEstimate& right = of(clause.sides[kRightSide]);
  pairs.rows *= right.rows;
  pairs.columns.insert(pairs.columns.end(), right.columns.begin(), right.columns.end());
  pairs.is_guess = pairs.is_guess || right.is_guess;
  return pairs;
}

JoinEffect Estimator::effect_of(const Join& join) {
  const JoinClause& clause = join.clause();
  const RowEstimate& left = of(clause.sides[kLeftSide]);
  const RowEstimate& right = of(clause.sides[kRightSide]);
  KeyEstimates keys;
  double right_keys = 1;
  for (const JoinKey& key : join.plan().keys) {
    keys.push_back({left.of_value(key.values[kLeftSide]), right.of_value(key.values[kRightSide])});
    right_keys = std::min(right.rows, right_keys * keys.back()[kRightSide].distinct);
  }
  const double values = key_values(keys);
  const double matches = right.rows / values * of_pairs(clause).selectivity(rows::all_of(join.plan().rest));
  const double matched = std::min({1.0, right_keys / values, matches});
  switch (clause.type) {
    case JoinType::Inner: return {matches, matches};
    case JoinType::Left: return {matches, clause.single_match ? 1 : std::max(1.0, matches)};
    case JoinType::Right: return {matches, std::max(matches, right.rows / left.rows)};
    case JoinType::Full: return {matches, std::max({1.0, matches, right.rows / left.rows})};
    case JoinType::Semi: return {matches, matched};
    case JoinType::Anti: return {matches, keys.empty() ? 1 : std::max(kLeastUnmatchedShare, 1 - matched)};
    case JoinType::Mark: break;
  }
  return {matches, 1};
}

RowEstimate Estimator::of_join(const Join& join) {
  const JoinClause& clause = join.clause();
  const double rows = of(clause.sides[kLeftSide]).rows * effect_of(join).rows;
  RowEstimate result{.rows = 1};
  for (const RelationPtr& side : clause.sides) {
    RowEstimate part = of(side);
    part.resize(rows);
    result.rows = part.rows;
    result.columns.insert(result.columns.end(), part.columns.begin(), part.columns.end());
    result.is_guess = result.is_guess || part.is_guess;
  }
  // Either column of an equality can now stand for the larger table in a composite key.
  for (const JoinKey& key : join.plan().keys) {
    if (clause.type != JoinType::Inner || !key.values[kLeftSide].is_column() || !key.values[kRightSide].is_column()) continue;
    ColumnEstimate& left = result.columns[key.values[kLeftSide].index()];
    ColumnEstimate& right = result.columns[clause.first_column(kRightSide) + key.values[kRightSide].index()];
    left.table_rows = right.table_rows = std::max(left.table_rows, right.table_rows);
  }
  if (clause.type == JoinType::Mark) {
    result.columns.resize(clause.first_column(kRightSide));
    result.columns.push_back({.distinct = 2, .domain = 2, .is_counted = true});
  }
  result.columns = items_at(result.columns, join.results());
  return result;
}

/// The branches are assumed to draw their values from one domain.
RowEstimate Estimator::of_union(const Relation& all) {
  RowEstimate result = of(all.inputs().front());
  for (std::size_t input = 1; input < all.inputs().size(); ++input) {
    const RowEstimate& branch = of(all.inputs()[input]);
    result.rows += branch.rows;
    result.is_guess = result.is_guess || branch.is_guess;
    for (std::size_t index = 0; index < result.columns.size(); ++index) {
      ColumnEstimate& column = result.columns[index];
      const ColumnEstimate& other = branch.columns[index];
      const bool has_bounds = column.min && other.min;
      column = {.distinct = std::max(column.distinct, other.distinct),
                .domain = std::max(column.domain, other.domain),
                .table_rows = column.table_rows + other.table_rows,
                .is_counted = column.is_counted && other.is_counted && std::max(column.domain, other.domain) > 1,
                .min = has_bounds ? std::min(column.min, other.min) : std::nullopt,
                .max = has_bounds ? std::max(column.max, other.max) : std::nullopt,
                .null_share = std::max(column.null_share, other.null_share)};
    }
  }
  return result;
}

/// Any other relation is assumed to keep the rows of its first input, and the columns that it passes through.
RowEstimate Estimator::of_other(const Relation& relation) {
  if (relation.inputs().empty()) {
    const double rows = std::max(1.0, static_cast<double>(listed_row_count(relation)));
    return {rows, std::vector(relation.width(), unknown_column(rows))};
  }
  const RowEstimate& input = of(relation.inputs().front());
  const Attributes& passed = relation.input().columns();
  RowEstimate result{input.rows, {}, input.is_guess};
  for (const Attribute& column : relation.columns()) {
    const auto same = std::ranges::find(passed, column.origin, &Attribute::origin);
    result.columns.push_back(same == passed.end() ? unknown_column(input.rows)
                                                  : input.columns[static_cast<std::size_t>(same - passed.begin())]);
  }
  if (const auto* ranked = dynamic_cast<const RankedRows*>(&relation))
    result.resize(std::min(input.rows, groups_of(input, ranked->spec().partitions.keys) * static_cast<double>(ranked->spec().ranks.last)));
  return result;
}

}  // namespace weir::sql
