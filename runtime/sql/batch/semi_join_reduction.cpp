#include <weir/sql/semi_join_reduction.hpp>

#include <algorithm>

#include <weir/rows/calls.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/group_by.hpp>

namespace weir::sql {
namespace {

using rows::AggregateKind;

/// Returns the columns of the right side that the conjuncts read, as indexes within that side.
ColumnList right_columns_of(const JoinClause& clause, const Expressions& conjuncts) {
  ColumnList columns;
  for (const std::uint32_t column : rows::columns_of(rows::all_of(conjuncts))) {
    if (column >= clause.first_column(kRightSide)) columns.push_back(column - clause.first_column(kRightSide));
  }
  return columns;
}

/// Groups `right` by the columns that the conjuncts read, and makes the conjuncts the join's condition.
JoinClause with_grouped_right(JoinClause clause, const RelationPtr& right, const Expressions& conjuncts,
                              std::vector<BoundAggregate> calls) {
  const ColumnList keys = right_columns_of(clause, conjuncts);
  const std::uint32_t first_right = clause.first_column(kRightSide);
  ColumnList mapping = first_columns(clause.width());
  for (std::uint32_t key = 0; key < keys.size(); ++key) mapping[first_right + keys[key]] = first_right + key;
  clause.condition = rows::renumber(rows::all_of(conjuncts), mapping);
  clause.sides[kRightSide] =
      std::make_shared<GroupBy>(right, GroupBy::Spec{.keys = keys, .calls = std::move(calls), .at_end = true}, clause.location);
  return clause;
}

/// Returns the extremes of the comparison's argument `right` that decide whether any of its values makes the comparison TRUE.
std::vector<AggregateKind> deciding_extremes(const Expression& comparison, std::size_t right) {
  if (comparison.is_call("<>")) return {AggregateKind::Min, AggregateKind::Max};
  const bool is_less = comparison.is_call("<") || comparison.is_call("<=");
  if (!is_less && !comparison.is_call(">") && !comparison.is_call(">=")) return {};
  return {is_less == (right == 0) ? AggregateKind::Min : AggregateKind::Max};
}

std::optional<JoinClause> with_right_extremes(const JoinClause& clause, const Expression& comparison, const Expressions& others) {
  if (!comparison.is_call() || comparison.arguments().size() != 2) return std::nullopt;
  const std::size_t right = clause.side_of(comparison.argument(0)) == kRightSide ? 0 : 1;
  const Expression& value = comparison.argument(right);
  const std::vector<AggregateKind> kinds = deciding_extremes(comparison, right);
  if (kinds.empty() || clause.side_of(value) != kRightSide || clause.side_of(comparison.argument(1 - right)) != kLeftSide)
    return std::nullopt;
  // The value is now computed for rows without a match too, so it must not fail. Comparisons and MAX differ for NaN.
  const rows::DataType& type = value.type();
  if (value.is_guarded() || !(type.is_exact() || type.is_text() || type.is_timestamp() || type.id == rows::TypeId::Date))
    return std::nullopt;

  const Extended with_value = extended(clause.sides[kRightSide], {clause.within(kRightSide, value)}, clause.location);
  const Expression column = with_value.relation->column(with_value.columns.front());
  const auto extreme = [&](AggregateKind kind) { return aggregate_of(kind, {column}, clause.location); };
  JoinClause reduced = with_grouped_right(clause, with_value.relation, others, mapped(kinds, extreme));
  const Relation& groups = reduced.side(kRightSide);
  Expressions tests;
  for (auto index = static_cast<std::uint32_t>(groups.width() - kinds.size()); index < groups.width(); ++index) {
    Expressions arguments = comparison.arguments();
    arguments[right] = rows::shift_columns(groups.column(index), clause.first_column(kRightSide));
    tests.push_back(rows::make_call(comparison.name(), std::move(arguments), comparison.session()));
  }
  reduced.condition = rows::all_of({reduced.condition, rows::any_of(std::move(tests))});
  return reduced;
}

}  // namespace

std::optional<JoinClause> with_few_right_rows_per_key(const JoinClause& clause) {
  if (!clause.condition.is_deterministic()) return std::nullopt;
  Expressions tests = plan_join(clause).rest;
  std::erase_if(tests, [&](const Expression& test) { return right_columns_of(clause, {test}).empty(); });
  Expressions conjuncts = rows::conjuncts_of(clause.condition);
  const auto is_boolean = [&](std::uint32_t column) { return clause.side(kRightSide).columns()[column].type.id == rows::TypeId::Boolean; };
  if (std::ranges::all_of(right_columns_of(clause, tests), is_boolean))
    return with_grouped_right(clause, clause.sides[kRightSide], conjuncts, {});
  if (tests.size() > 1) return std::nullopt;
  std::erase(conjuncts, tests.front());
  return with_right_extremes(clause, tests.front(), conjuncts);
}

}  // namespace weir::sql
