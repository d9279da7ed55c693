// A call of an aggregate function whose arguments are expressions, as GROUP BY, OVER and MATCH_RECOGNIZE bind it. Values.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include <weir/rows/aggregate_call.hpp>
#include <weir/sql/expression_binder.hpp>
#include <weir/sql/relation.hpp>

namespace weir::sql {

struct BoundAggregate {
  rows::AggregateCall call = {};  // without columns and identity
  Expressions arguments = {};
  std::optional<Expression> filter = {};

  /// The arguments, then the filter.
  Expressions inputs() const;
  /// The same call of other inputs(), of the same types.
  BoundAggregate with_inputs(const Expressions& values) const;
  /// For an operator that has inputs() in these columns. `over` is the relation whose columns the expressions name.
  rows::AggregateCall in_columns(const ColumnList& columns, const Relation& over) const;
  /// Its value for no rows.
  Expression of_no_rows() const;

  /// "COUNT(DISTINCT bid.bidder) FILTER (WHERE bid.price < 100)".
  std::string text(const Relation& over) const;
  /// Equal only for calls that compute the same of the same columns.
  std::string identity() const;
};

/// By its name in capitals.
bool is_aggregate_function(std::string_view name);

using ArgumentBinder = std::function<Expression(const syntax::Expr&)>;

/// A Call for which is_aggregate_function(), with its DISTINCT, FILTER and IGNORE NULLS; its OVER is not looked at. Throws SqlError.
BoundAggregate bind_aggregate(const syntax::Expr& call, const ArgumentBinder& bind_argument, const ExpressionContext& context);

/// For calls that the planner makes, such as COUNT(*) or SINGLE_VALUE(x). Arguments that do not fit are a Bug.
BoundAggregate aggregate_of(rows::AggregateKind kind, Expressions arguments, const Place& place);

}  // namespace weir::sql
