// Expresses the forms of PostgreSQL that Weir's syntax tree lacks by those that it has. A rewritten call keeps its written name in `path`,
// from which its column is named.
//
//   string_agg(x, d ORDER BY k)    $STRING_AGG($SORTED(ARRAY_AGG(((x, d), k)), order)), and likewise the other ordered aggregates
//   generate_series(a, b)          UNNEST(GENERATE_SERIES(a, b)), where the function returns an array
//   ARRAY(query)                   (SELECT $ARRAY(array_agg(x ORDER BY k)) FROM (query))
//   DISTINCT ON (a) ... ORDER BY k QUALIFY ROW_NUMBER() OVER (PARTITION BY a ORDER BY k) = 1
#pragma once

#include <string>
#include <vector>

#include <weir/sql/token_cursor.hpp>

namespace weir::sql::syntax {

/// `order` is the ORDER BY among the arguments, or that of WITHIN GROUP.
Expr rewrite_postgres_call(TokenCursor& cursor, Expr call, std::vector<SortKey> order);
/// Rewrites a function in FROM to an UNNEST, or to a system table.
void rewrite_postgres_table_function(From& function, Grammar grammar);
/// Rewrites LATERAL (VALUES ...) to an UNNEST of its rows.
void rewrite_lateral_values(From& from);
/// A comma binds less tightly than JOIN. Where that changes the result, rewrites `(a, b) JOIN c` to `a, (b JOIN c)`.
void rewrite_join_after_comma(From& join);
Expr array_of_query(Query query);
/// Moves a set-returning function that is a key of GROUP BY from the select list to FROM.
void rewrite_grouped_set(Query& select);
/// Call it once a SELECT has its ORDER BY.
void rewrite_distinct_on(Query& select);

/// Replaces the position or the name of an output column by its expression.
Expr sort_expression(const Expr& key, const std::vector<Item>& items);
/// The name that PostgreSQL gives a column without an alias.
std::string postgres_column_name(const Expr& value);

Expr cast_of(Expr value, TypeName type);
Expr number_of(int number, const Location& location);

}  // namespace weir::sql::syntax
