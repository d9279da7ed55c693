// Decorrelates a subquery. Conjuncts that refer to the enclosing query are not applied at once: they are deferred, and become the condition
// of the join with that query. A clause that combines rows (GROUP BY, DISTINCT, OVER, LIMIT) cannot be evaluated before them, so they are
// resolved first. For a conjunct `inner = outer`, the clause is evaluated separately for each inner value. For any other conjunct, the
// distinct values of the enclosing rows are joined in, and the clause is evaluated separately for each of those.
#pragma once

#include <vector>

#include <weir/sql/query_binder.hpp>

namespace weir::sql {

class Correlation {
 public:
  /// Both arguments must outlive this object. `block` belongs to the SELECT, and is modified.
  Correlation(QueryBinder& binder, Block& block) : binder_(binder), block_(block) {}

  /// The deferred conjuncts, over the block's relation.
  Expressions& waiting() { return waiting_; }
  /// Turns the deferred conjuncts into the block's correlation columns.
  void settle(const Location& location);
  /// Joins in columns of the enclosing block: see OuterColumnsWanted.
  void import_columns(const ColumnList& columns, const Location& location);
  /// Whether settle() or import_columns() has found anything.
  bool has_settled() const { return !ties_.empty() || !outer_filters_.empty(); }
  /// Returns all conjuncts of the join with the enclosing block.
  Expressions condition() const;

 private:
  /// The outer value that a correlation column must equal.
  struct Tie {
    Expression outer_value;
    bool null_matches = false;
  };

  /// Joins the rows with the distinct values that the enclosing rows have in the `named` columns. `condition` may use no other outer
  /// columns.
  void join_outer_values(const ColumnList& named, const Expression& condition, const Location& location);

  QueryBinder& binder_;
  Block& block_;
  Expressions waiting_;
  std::vector<Tie> ties_;      // one for each correlation column of the block
  Expressions outer_filters_;  // conjuncts that refer only to the enclosing row
};

}  // namespace weir::sql
