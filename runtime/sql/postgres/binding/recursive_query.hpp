// WITH RECURSIVE on the PostgreSQL port. A dataflow has no cycles, so the query is evaluated while it is bound: each iteration is planned
// and run as a job of its own, and the result becomes a VALUES relation.
#pragma once

#include <functional>

#include <weir/sql/query_binder.hpp>

namespace weir::sql {

/// Returns true for a UNION in WITH RECURSIVE whose last input reads the query itself.
bool is_recursive(const syntax::NamedQuery& named);

/// `bind_step` binds the last input of the UNION over the rows of the previous iteration. Throws SqlError.
RelationPtr evaluate_recursion(QueryBinder& binder, const syntax::NamedQuery& named, const RelationPtr& start,
                               const std::function<RelationPtr(RelationPtr)>& bind_step);

/// Thrown for a recursive query that refers to an enclosing query.
class CorrelatedRecursion final : public SqlError {
 public:
  CorrelatedRecursion(const Location& location, Scope columns)
      : SqlError(sqlstate::kFeatureNotSupported, location, "Weir does not support a correlated column in WITH RECURSIVE"),
        columns_(std::move(columns)) {}

  /// For a scalar subquery that selects a column of the recursive query, returns a value that raises this error if a row needs it. Catalog
  /// queries have such subqueries in branches of CASE for objects that Weir lacks.
  std::optional<Expression> deferred(const syntax::Expr& subquery, const ExpressionContext& context) const;

 private:
  Scope columns_;
};

}  // namespace weir::sql
