// The conjuncts of a subquery that name columns of the enclosing query are not applied: they wait, and become the condition of a join. A
// clause that looks at several rows cannot wait for that. It works for each inner value of a conjunct `inner = outer` by itself; for
// any other conjunct the enclosing rows' values are joined in, and it works for each of those.
#pragma once

#include <vector>

#include <weir/sql/query_binder.hpp>

namespace weir::sql {

class Correlation {
 public:
  /// Borrows both. `block` is that of the SELECT, and is changed.
  Correlation(QueryBinder& binder, Block& block) : binder_(binder), block_(block) {}

  /// The conjuncts that wait, over the block's relation.
  Expressions& waiting() { return waiting_; }
  /// Turns the waiting conjuncts into the block's correlation.
  void settle(const Place& place);
  /// Joins in columns of the enclosing block: see OuterColumnsWanted.
  void import_columns(const ColumnList& columns, const Place& place);
  /// Whether settle() or import_columns() has found anything.
  bool has_settled() const { return !ties_.empty() || !outer_filters_.empty(); }
  /// All conjuncts of the join with the enclosing block.
  Expressions condition() const;

 private:
  /// What a column of the correlation must equal.
  struct Tie {
    Expression outer_value;
    bool null_matches = false;
  };

  /// Joins the rows with all values that the enclosing rows have in some columns, by a condition that names no other columns of those.
  void join_outer_values(const ColumnList& named, const Expression& condition, const Place& place);

  QueryBinder& binder_;
  Block& block_;
  Expressions waiting_;
  std::vector<Tie> ties_;      // for each column of the block's correlation
  Expressions outer_filters_;  // conjuncts about the enclosing row alone
};

}  // namespace weir::sql
