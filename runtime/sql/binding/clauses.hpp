// The binders of the clauses that need stateful operators. QueryBinder calls them, and each is defined in the folder that has the
// corresponding relations. All throw SqlError.
#pragma once

#include <vector>

#include <weir/sql/query_binder.hpp>

namespace weir::sql {

// Defined in aggregates/.

/// Returns true if a Call without OVER has one value per group: an aggregate, GROUPING, TUMBLE_START and similar functions.
bool is_group_call(const syntax::Expr& call, const ExpressionContext& context);

struct GroupClause {
  Location location;                       // GROUP BY, or else the first call
  std::vector<syntax::Expr> keys;          // with aliases and positions replaced by items of the select list; may be empty
  std::vector<const syntax::Expr*> calls;  // every group call in the select list, HAVING, QUALIFY and ORDER BY; may have duplicates
};

/// The result of GROUP BY. The binder matches the expressions of the select list against `keys`, and rejects any column that remains.
struct Groups {
  struct Key {
    Expression of_rows;    // as QueryBinder::bind() returned it
    Expression of_groups;  // over `relation`
  };

  RelationPtr relation;
  std::vector<Key> keys;
  Expressions calls;            // over `relation`, for each call of the clause
  ColumnList correlation = {};  // the columns of `relation` that correspond to Block::correlation, in the same order
  Expressions of_no_rows = {};  // for a global aggregate: the constant result of each call for empty input
};
Groups bind_group_by(QueryBinder& binder, const GroupClause& clause, Block rows);

/// SELECT DISTINCT and UNION: removes duplicate rows, and keeps the columns. The `correlation` columns are compared as they are, without
/// postgres_comparison_key(), since each of their values belongs to other rows of the enclosing query.
RelationPtr bind_distinct(QueryBinder& binder, RelationPtr input, const Location& location, const ColumnList& correlation = {});

/// Binds a From of the kind Window over its bound input. The result's columns have the names that the query refers to.
RelationPtr bind_window_table(QueryBinder& binder, const syntax::From& from, Block input);

// Defined in joins/.

/// Binds a From of the kind Join with both its sides, unless the right side is UNNEST. `outer` is passed on to the result.
Block bind_join(QueryBinder& binder, const syntax::From& from, const Block* outer);

/// Binds an Expr of the kind Subquery, Exists, InQuery or SomeQuery anywhere in an expression. Appends columns to `block.relation`, and
/// returns the value over them.
Expression bind_subquery_value(QueryBinder& binder, const syntax::Expr& subquery, Block& block);

/// Filters `block.relation` by a conjunct of WHERE or HAVING that is Exists, InQuery or SomeQuery under any number of NOTs. Existing
/// columns keep their indexes, and more may be appended. The other conjuncts have been applied before.
void filter_by_subquery(QueryBinder& binder, const syntax::Expr& conjunct, Block& block);

/// Binds a Query of the kind Except or Intersect. Its inputs are already bound, and cast to the same types apart from nullability.
RelationPtr bind_except_or_intersect(QueryBinder& binder, const syntax::Query& query, Relations inputs);

// Defined in ordered/.

/// Binds all Calls with OVER in a select list, QUALIFY and ORDER BY, which may include duplicates. Appends columns to `block.relation`, and
/// returns the value of each call over them. QUALIFY, like a WHERE further out, later reaches Relation::absorb().
Expressions bind_over(QueryBinder& binder, const std::vector<const syntax::Expr*>& calls, Block& block);

struct OrderClause {
  RelationPtr input;
  ColumnList keys;              // one column for each entry of the query's `order_by`
  ColumnList correlation = {};  // as in Block
};
/// Binds ORDER BY, LIMIT and OFFSET of a query that has at least one of them. The result begins with the input's columns.
RelationPtr bind_order(QueryBinder& binder, const syntax::Query& query, OrderClause clause);

/// Binds a From of the kind Match over its bound input. The result's columns have the names that the query refers to.
RelationPtr bind_match(QueryBinder& binder, const syntax::From& from, Block input);

// Defined in table_functions/.

/// Binds a From of the kind Apply. The result's columns have the names that the query refers to.
RelationPtr bind_table_function(QueryBinder& binder, const syntax::From& from, const Block* outer);

}  // namespace weir::sql
