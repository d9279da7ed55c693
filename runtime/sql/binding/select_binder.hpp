// Binds one SELECT, in the order of clauses that query_binder.hpp lists.
#pragma once

#include <string>
#include <vector>

#include <weir/sql/block_scope.hpp>
#include <weir/sql/correlation.hpp>

namespace weir::sql {

/// A bound query, which may refer to columns of an enclosing query; see kOuterColumns.
struct BoundQuery {
  RelationPtr relation;
  Expressions values;  // over `relation`
  std::vector<std::string> names;
  std::vector<std::string> tables = {};  // for each value, the table that it is a column of, if known
  Expressions correlated = {};           // the correlated conjuncts, over `relation`
  Expressions of_no_rows = {};           // see Subquery

  /// Returns a query of all columns of a relation, under their names.
  static BoundQuery of(RelationPtr relation);
  bool is_correlated() const;
};

class SelectBinder {
 public:
  SelectBinder(QueryBinder& binder, const syntax::Query& query, const Block* outer) : binder_(binder), query_(query), outer_(outer) {}

  /// Binds a query of the kind Select. `imported` lists the columns of the enclosing block to join in; see OuterColumnsWanted.
  BoundQuery bind(const ColumnList& imported) &&;
  /// Binds the ORDER BY and LIMIT of any other kind of query, whose rows are already bound.
  BoundQuery bind_order_of(BoundQuery rows) &&;

  struct Outputs {
    RelationPtr relation;  // the source's, unless subqueries or set-returning functions have extended it
    Expressions values;
    Expressions sort_keys;
  };
  /// Binds only the select list and the keys of ORDER BY, for a SELECT without aggregates and windows.
  Outputs bind_outputs(Block source) &&;

 private:
  using Conjuncts = std::vector<const syntax::Expr*>;

  void bind_source();
  void bind_where();
  void filter(const Conjuncts& conjuncts, const ClauseRules& rules);
  void apply(const Expression& condition, const Location& location);
  /// As in Flink, ORDER BY without a limit has an effect only in the outermost query. PostgreSQL also sorts a subquery in FROM. In a
  /// stream that is refused, unless the order only serves DISTINCT ON or is that of a view.
  bool has_order() const {
    const bool may_matter = binder_.settings().batch || (binder_.view_query_ != &query_ && !query_.qualify);
    const bool sorts = binder_.outermost_ == &query_ || (outer_ == nullptr && binder_.context().follows_postgres() && may_matter);
    return (!query_.order_by.empty() && sorts) || query_.limit || query_.offset;
  }
  /// Returns the expressions of the select list, QUALIFY and ORDER BY.
  std::vector<const syntax::Expr*> late_expressions() const;
  void bind_groups();
  void bind_windows();
  void bind_items();
  void bind_star(const syntax::Expr& star);
  void bind_values_of_no_rows();
  Expression bind_sort_key(const syntax::Expr& key);
  /// Projects the relation to the select list, the `extra` values and the columns of the deferred correlation. Returns the columns of
  /// `extra`.
  ColumnList project(const Expressions& extra);
  BoundQuery finish();

  QueryBinder& binder_;
  const syntax::Query& query_;
  const Block* outer_;
  Block block_;
  Correlation correlation_{binder_, block_};
  BoundQuery result_;
  Conjuncts qualifying_;  // the conjuncts of QUALIFY, and those of WHERE that use the alias of a window function
  BoundCalls windows_;
  std::shared_ptr<const Grouping> no_rows_;  // for a global aggregate: the values of its calls for empty input
};

}  // namespace weir::sql
