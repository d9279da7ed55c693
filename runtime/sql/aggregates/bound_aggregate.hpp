// A call of an aggregate function whose arguments are bound expressions. GROUP BY, OVER and MATCH_RECOGNIZE all use it. The planner later
// computes the arguments as columns, and turns the call into a rows::AggregateCall for the operator.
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
  rows::AggregateCall call = {};  // its column indexes and identity are not set yet
  Expressions arguments = {};
  std::optional<Expression> filter = {};

  /// Returns the arguments, followed by the filter if there is one.
  Expressions inputs() const;
  /// Returns the same call with its inputs() replaced by `values`, which must have the same types.
  BoundAggregate with_inputs(const Expressions& values) const;
  /// Returns the call for an operator that finds inputs() in `columns`. `over` is the relation whose columns the expressions refer to.
  rows::AggregateCall in_columns(const ColumnList& columns, const Relation& over) const;
  /// Returns the result of the aggregate for empty input.
  Expression of_no_rows() const;

  /// "COUNT(DISTINCT bid.bidder) FILTER (WHERE bid.price < 100)".
  std::string text(const Relation& over) const;
  /// Two calls have the same identity only if they compute the same function of the same columns.
  std::string identity() const;
};

/// `name` must be in upper case.
bool is_aggregate_function(std::string_view name);
/// Also recognizes user-defined aggregate functions. Throws SqlError if the function cannot be loaded.
bool is_aggregate_call(const syntax::Expr& call, const ExpressionContext& context);

using ArgumentBinder = std::function<Expression(const syntax::Expr&)>;

/// Binds a call for which is_aggregate_call() is true, with its DISTINCT, FILTER and IGNORE NULLS. Ignores its OVER. Throws SqlError.
BoundAggregate bind_aggregate(const syntax::Expr& call, const ArgumentBinder& bind_argument, const ExpressionContext& context);

/// Creates a call that the planner needs itself, such as COUNT(*) or SINGLE_VALUE(x). Arguments of the wrong type are a Bug.
BoundAggregate aggregate_of(rows::AggregateKind kind, Expressions arguments, const Location& location);

}  // namespace weir::sql
