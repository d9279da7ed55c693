// The clauses that need operators with state. QueryBinder calls these functions, and each is defined in the part that has the relations
// for it. All throw SqlError.
#pragma once

#include <vector>

#include <weir/sql/query_binder.hpp>

namespace weir::sql {

// In aggregates/.

/// Whether a Call without OVER has one value for a group: an aggregate, GROUPING, TUMBLE_START and their like.
bool is_group_call(const syntax::Expr& call);

struct GroupClause {
  Place place;                             // GROUP BY, or else the first call
  std::vector<syntax::Expr> keys;          // with the items of the list in the place of their aliases and positions; may be empty
  std::vector<const syntax::Expr*> calls;  // all for which is_group_call(), of the list, HAVING, QUALIFY and ORDER BY; some may be equal
};

/// The binder matches the expressions of the list against `keys`, and refuses the columns that are left.
struct Groups {
  struct Key {
    Expression of_rows;    // as QueryBinder::bind() gave it
    Expression of_groups;  // over `relation`
  };

  RelationPtr relation;
  std::vector<Key> keys;
  Expressions calls;            // over `relation`, for each call of the clause
  ColumnList correlation = {};  // the columns of `relation` that hold those of Block::correlation, in their order
  Expressions of_no_rows = {};  // of a clause without keys: a constant for each call, its value for no rows
};
Groups bind_group_by(QueryBinder& binder, const GroupClause& clause, Block rows);

/// SELECT DISTINCT and UNION: each row once, with the same columns.
RelationPtr bind_distinct(QueryBinder& binder, RelationPtr input, const Place& place);

/// A From of the kind Window, whose input is bound. The result's columns have the names by which they are called.
RelationPtr bind_window_table(QueryBinder& binder, const syntax::From& from, Block input);

// In joins/.

/// A From of the kind Join, unless its right side is UNNEST. Binds both sides; the result has `outer`.
Block bind_join(QueryBinder& binder, const syntax::From& from, const Block* outer);

/// An Expr of the kind Subquery, Exists, InQuery or SomeQuery, anywhere in an expression. Adds columns at the end of `block.relation`, and
/// returns its value over that.
Expression bind_subquery_value(QueryBinder& binder, const syntax::Expr& subquery, Block& block);

/// A conjunct of WHERE or HAVING that is Exists, InQuery or SomeQuery, under any number of NOTs. Leaves the rows of `block.relation` for
/// which it is TRUE; the columns stay where they are, and more may follow them. The other conjuncts were applied before.
void filter_by_subquery(QueryBinder& binder, const syntax::Expr& conjunct, Block& block);

/// A Query of the kind Except or Intersect. Its inputs are bound, and cast to the same types but for where NULL is allowed.
RelationPtr bind_except_or_intersect(QueryBinder& binder, const syntax::Query& query, Relations inputs);

// In ordered/.

/// All Calls with OVER of a SELECT's list, QUALIFY and ORDER BY; some may be equal. Adds columns at the end of `block.relation`, and returns
/// the value of each call over that. QUALIFY, like a WHERE further out, comes to Relation::absorb().
Expressions bind_over(QueryBinder& binder, const std::vector<const syntax::Expr*>& calls, Block& block);

struct OrderClause {
  RelationPtr input;
  ColumnList keys;              // for each of the query's `order_by`
  ColumnList correlation = {};  // as in Block
};
/// ORDER BY, LIMIT and OFFSET of a query that has one of them. The result begins with the input's columns.
RelationPtr bind_order(QueryBinder& binder, const syntax::Query& query, OrderClause clause);

/// A From of the kind Match, whose input is bound. The result's columns have the names by which they are called.
RelationPtr bind_match(QueryBinder& binder, const syntax::From& from, Block input);

// In applied/.

/// A From of the kind Apply. The result's columns have the names by which they are called.
RelationPtr bind_table_function(QueryBinder& binder, const syntax::From& from, const Block* outer);

}  // namespace weir::sql
