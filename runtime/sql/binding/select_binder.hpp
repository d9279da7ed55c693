// Binds one SELECT, clause by clause, as query_binder.hpp has them.
#pragma once

#include <string>
#include <vector>

#include <weir/sql/block_scope.hpp>
#include <weir/sql/correlation.hpp>

namespace weir::sql {

/// A query, which may name columns of an enclosing one: see kOuterColumns.
struct BoundQuery {
  RelationPtr relation;
  Expressions values;  // over `relation`
  std::vector<std::string> names;
  std::vector<std::string> tables = {};  // for each value the table whose column it is, if that is known
  Expressions correlated = {};           // conjuncts over `relation`
  Expressions of_no_rows = {};           // see Subquery

  /// The columns of a relation, by their names.
  static BoundQuery of(RelationPtr relation);
  bool is_correlated() const;
};

class SelectBinder {
 public:
  SelectBinder(QueryBinder& binder, const syntax::Query& query, const Block* outer) : binder_(binder), query_(query), outer_(outer) {}

  /// A query of the kind Select. `imported` are columns of the enclosing block: see OuterColumnsWanted.
  BoundQuery bind(const ColumnList& imported) &&;
  /// The ORDER BY and LIMIT of a query of another kind, whose rows are bound.
  BoundQuery bind_order_of(BoundQuery rows) &&;

 private:
  using Conjuncts = std::vector<const syntax::Expr*>;

  void bind_source();
  void bind_where();
  void filter(const Conjuncts& conjuncts, const ClauseRules& rules);
  void apply(const Expression& condition, const Place& place);
  /// As in Flink, an ORDER BY without a limit counts only in the outermost query.
  bool has_order() const { return (!query_.order_by.empty() && binder_.outermost_ == &query_) || query_.limit || query_.offset; }
  /// The list, QUALIFY and ORDER BY.
  std::vector<const syntax::Expr*> late_expressions() const;
  void bind_groups();
  void bind_windows();
  void bind_items();
  void bind_star(const syntax::Expr& star);
  void bind_values_of_no_rows();
  Expression bind_sort_key(const syntax::Expr& key);
  /// Leaves the list's values, the `extra` ones and what waits for the join as the relation's columns. Returns where the extra ones are.
  ColumnList project(const Expressions& extra);
  BoundQuery finish();

  QueryBinder& binder_;
  const syntax::Query& query_;
  const Block* outer_;
  Block block_;
  Correlation correlation_{binder_, block_};
  BoundQuery result_;
  Conjuncts qualifying_;  // of QUALIFY, and those of WHERE that name a window function's alias
  BoundCalls windows_;
  std::shared_ptr<const Grouping> no_rows_;  // of an aggregate without keys: its calls' values for no rows
};

}  // namespace weir::sql
