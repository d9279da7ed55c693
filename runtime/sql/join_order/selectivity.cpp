#include <weir/sql/selectivity.hpp>

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

namespace weir::sql {
namespace {

using rows::Expression;

// The shares of rows that conditions are assumed to keep where statistics do not tell.
constexpr double kEqualShare = 0.1;
constexpr double kRangeShare = 1.0 / 3;
constexpr double kHavingShare = 0.1;  // a bound on an aggregate typically selects outliers
constexpr double kOtherShare = 0.25;
constexpr double kLeastShare = 0.001;  // of IS NULL and of a negation, since the statistics may be incomplete

bool is_discrete(const rows::DataType& type) { return type.is_integer() || type.id == rows::TypeId::Date; }

std::optional<double> constant_number(const Expression& value) {
  if (!value.is_constant() || value.is_null()) return std::nullopt;
  const rows::DataType& type = value.type();
  if (type.is_real()) return std::isfinite(value.value().real()) ? std::optional(value.value().real()) : std::nullopt;
  if (!type.is_exact() && !type.is_timestamp() && type.id != rows::TypeId::Date && type.id != rows::TypeId::Time) return std::nullopt;
  return in_common_unit(static_cast<double>(value.value().integer()), type);
}

/// Strips the casts that keep a value in the common unit.
Expression before_casts(const Expression& value) {
  if (!value.is_call("CAST") && !value.is_call("COMPARED_CAST")) return value;
  const rows::DataType& from = value.argument(0).type();
  const bool keeps =
      (from.is_number() && value.type().is_number()) || (from.is_text() && value.type().is_text()) || from.id == value.type().id;
  return keeps ? before_casts(value.argument(0)) : value;
}

double equal_share(const ColumnEstimate& column, const rows::DataType& type) {
  const bool is_known = column.is_counted || (column.min && is_discrete(type));
  return is_known ? 1 / column.distinct : std::max(kEqualShare, 1 / column.distinct);
}

/// A conjunct that compares a value with constants.
struct ValueTest {
  Expression value;
  double share = 1;          // of the values that are not NULL
  ColumnEstimate remaining;  // the value's estimate in the rows that pass
};

ValueTest test_of_list(const Expression& value, ColumnEstimate column, double count) {
  const double share = std::min(1.0, count * equal_share(column, value.type()));
  column.distinct = column.domain = std::min(column.distinct, count);
  column.is_counted = true;
  return {value, share, column};
}

ValueTest test_of_range(const Expression& value, ColumnEstimate column, const Expression& comparison) {
  const std::size_t constant = comparison.argument(0).is_constant() ? 0 : 1;
  const std::optional<double> bound = constant_number(comparison.argument(constant));
  double share = column.is_aggregate ? kHavingShare : kRangeShare;
  if (bound && column.min && column.max) {
    const double step = is_discrete(value.type()) ? 1 : 0;
    const double excluded = comparison.name().ends_with('=') ? 0 : step;
    const double before = *column.max - *column.min + step;
    if (comparison.name().starts_with('<') == (constant == 1)) column.max = std::min(*column.max, *bound - excluded);
    else column.min = std::max(*column.min, *bound + excluded);
    share = std::clamp(before > 0 ? (*column.max - *column.min + step) / before : 1, 1 / column.distinct, 1.0);
    column.max = std::max(*column.min, *column.max);
  }
  column.distinct = std::max(1.0, column.distinct * share);
  column.domain = std::max(1.0, column.domain * share);
  return {value, share, column};
}

bool is_inequality(const Expression& call) { return call.is_call("<") || call.is_call("<=") || call.is_call(">") || call.is_call(">="); }

std::optional<ValueTest> value_test_of(const RowEstimate& input, const Expression& conjunct) {
  if (!conjunct.is_call("IN") && !conjunct.is_call("=") && !is_inequality(conjunct)) return std::nullopt;
  const std::size_t tested = conjunct.argument(0).is_constant() ? 1 : 0;
  if (conjunct.argument(1 - tested).has_columns()) return std::nullopt;
  const Expression value = before_casts(conjunct.argument(tested));
  if (is_inequality(conjunct)) return test_of_range(value, input.of_value(value), conjunct);
  return test_of_list(value, input.of_value(value), static_cast<double>(conjunct.arguments().size() - 1));
}

/// Returns the share of rows that pass, and narrows the columns that the conjuncts test, so that two bounds of a column form a range.
double narrow_columns(RowEstimate& estimate, const Expression& condition) {
  double share = 1;
  for (const Expression& conjunct : rows::conjuncts_of(condition)) {
    std::optional<ValueTest> test = value_test_of(estimate, conjunct);
    share *= test ? test->share * (1 - std::exchange(test->remaining.null_share, 0)) : estimate.selectivity(conjunct);
    if (test && test->value.is_column()) estimate.columns[test->value.index()] = test->remaining;
  }
  return share;
}

/// Returns true if both columns look unique, and their tables are of similar size. Statistics cannot tell a unique column from one with a
/// few rows for each value, so the larger table may well refer to the smaller one.
bool may_be_overcounted(const ColumnEstimate& column, const ColumnEstimate& other) {
  constexpr double kNearlyAll = 0.9;
  constexpr double kMostRowsPerValue = 8;
  const auto looks_unique = [](const ColumnEstimate& one) { return one.domain >= kNearlyAll * one.table_rows; };
  return column.min && other.min && looks_unique(column) && looks_unique(other) && column.domain <= kMostRowsPerValue * other.domain;
}

/// Returns the distinct values of `column` that are certain enough to lower the estimate of a join. An upper bound is trusted only as far
/// as the column's range exceeds that of the other one: the keys of a sparse range would otherwise count as missing partners.
double trusted_distinct(const ColumnEstimate& column, const ColumnEstimate& other) {
  if (column.is_counted && !may_be_overcounted(column, other)) return column.distinct;
  if (!column.min || !column.max || !other.min || !other.max) return 1;
  return std::min(column.distinct, other.domain * (*column.max - *column.min + 1) / (*other.max - *other.min + 1));
}

}  // namespace

void RowEstimate::resize(double new_rows) {
  constexpr double kMostRows = 1e30;  // products of estimates stay finite
  new_rows = std::clamp(new_rows, 1.0, kMostRows);
  for (ColumnEstimate& column : columns) {
    // A value remains if any of its rows does.
    if (new_rows < rows) column.distinct *= 1 - std::pow(1 - new_rows / rows, std::max(1.0, rows / column.distinct));
    column.distinct = std::clamp(column.distinct, 1.0, new_rows);
  }
  rows = new_rows;
}

void RowEstimate::filter(const Expression& condition) { resize(rows * narrow_columns(*this, condition)); }

ColumnEstimate RowEstimate::of_value(const Expression& value) const {
  const Expression plain = before_casts(value);
  if (plain.is_column()) return columns[plain.index()];
  ColumnEstimate result{.is_counted = true};
  for (const std::uint32_t column : rows::columns_of(plain)) {
    result.distinct = std::min(rows, result.distinct * columns[column].distinct);
    result.table_rows = std::max(result.table_rows, columns[column].table_rows);
    result.domain = std::min(std::max(rows, result.table_rows), result.domain * columns[column].domain);
    result.is_counted = result.is_counted && columns[column].is_counted && (plain.is_call("+") || plain.is_call("-"));
  }
  return result;
}

double RowEstimate::selectivity(const Expression& condition) const {
  if (condition.is_constant()) return condition.is_true() ? 1 : 0;
  if (condition.is_call("AND") || value_test_of(*this, condition)) {
    RowEstimate narrowed = *this;
    return narrow_columns(narrowed, condition);
  }
  if (condition.is_call("OR")) {
    double failing = 1;
    for (const Expression& arm : condition.arguments()) failing *= 1 - selectivity(arm);
    return 1 - failing;
  }
  if (condition.is_call("NOT")) return std::max(kLeastShare, 1 - selectivity(condition.argument(0)));
  if (condition.is_call("IS NULL")) return std::max(kLeastShare, of_value(condition.argument(0)).null_share);
  if (condition.is_call("=") || condition.is_call("<>") || condition.is_call("IS DISTINCT FROM")) {
    const ColumnEstimate a = of_value(condition.argument(0));
    const ColumnEstimate b = of_value(condition.argument(1));
    const bool has_constant = condition.argument(0).is_constant() || condition.argument(1).is_constant();
    const double equal =
        has_constant ? equal_share(condition.argument(0).is_constant() ? b : a, condition.argument(0).type()) : 1 / key_values({{a, b}});
    return condition.is_call("=") ? equal : std::max(kLeastShare, 1 - equal);
  }
  if (condition.is_call("LIKE")) return kEqualShare;
  return is_inequality(condition) ? kRangeShare : kOtherShare;
}

ColumnEstimate unknown_column(double rows) { return {.distinct = rows, .domain = rows, .table_rows = rows}; }

double in_common_unit(double stored, const rows::DataType& type) {
  constexpr double kNanosPerMilli = 1e6;
  if (type.id == rows::TypeId::Decimal) return stored / std::pow(10.0, type.scale);
  return type.is_timestamp() && type.precision > rows::kMillisPrecision ? stored / kNanosPerMilli : stored;
}

double key_values(const KeyEstimates& keys) {
  struct Composite {
    double product = 1;
    double largest = 1;
  };
  std::map<std::pair<double, double>, Composite> by_tables;
  for (const auto& [a, b] : keys) {
    const double values = std::max({std::min(a.domain, b.domain), trusted_distinct(a, b), trusted_distinct(b, a)});
    Composite& composite = by_tables[{a.table_rows, b.table_rows}];
    composite = {composite.product * values, std::max(composite.largest, values)};
  }
  // The columns of a composite key are not independent: it has at most as many values as the table whose key it is has rows. Either table
  // may be that one, so the geometric mean is used.
  double values = 1;
  for (const auto& [tables, composite] : by_tables)
    values *= std::max(composite.largest, std::min(composite.product, std::sqrt(tables.first * tables.second)));
  return values;
}

}  // namespace weir::sql
