// The rules of the grammar that call each other across files; README.md has the grammar. Each takes its words from the cursor, or
// throws SqlError. Only the parser's own files include this.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <weir/sql/statement.hpp>
#include <weir/sql/token_cursor.hpp>

namespace weir::sql::syntax {

/// How tightly operators bind, loosest first.
enum class Binding : std::uint8_t { Or, And, Not, Comparison, Predicate, Concatenation, Sum, Product, Sign, Suffix };

/// Takes operators that bind at least as tightly as `loosest`.
Expr parse_expression(TokenCursor& cursor, Binding loosest = Binding::Or);
std::vector<Expr> parse_expressions(TokenCursor& cursor);
Expr parse_primary(TokenCursor& cursor);
/// From the parenthesis behind the function's name.
Expr parse_call(TokenCursor& cursor, Path name);
/// The arguments of a function with keywords among them, up to the closing parenthesis. False if `call` is of no such function.
bool parse_special_arguments(TokenCursor& cursor, Expr& call);
/// A unit of time as a Symbol.
Expr parse_unit(TokenCursor& cursor);
bool at_unit(const TokenCursor& cursor, std::size_t ahead);
/// `( ... )` behind OVER or in a WINDOW clause.
Over parse_window(TokenCursor& cursor);
std::vector<SortKey> parse_sort_keys(TokenCursor& cursor);
/// Behind PARTITION BY, with or without parentheses.
std::vector<Expr> parse_partition_keys(TokenCursor& cursor);

TypeName parse_type(TokenCursor& cursor);

std::shared_ptr<const Query> parse_query(TokenCursor& cursor);
/// `( query )`
std::shared_ptr<const Query> parse_subquery(TokenCursor& cursor);
From parse_from(TokenCursor& cursor);
/// `TABLE t` or `TABLE (query)` among the arguments of a function.
From parse_table_argument(TokenCursor& cursor);
/// At the name of a function whose first argument is a table.
bool at_applied_function(const TokenCursor& cursor);
From parse_applied_function(TokenCursor& cursor);
Match parse_match(TokenCursor& cursor);
/// None if the cursor is at no hint.
std::vector<Hint> parse_hints(TokenCursor& cursor);

/// `( 'key' = 'value', ... )`
std::vector<Option> parse_options(TokenCursor& cursor);
/// A column, a watermark or a key, which is added to `table`.
void parse_table_element(TokenCursor& cursor, TableDefinition& table);
/// What follows CREATE, ALTER or DROP.
void parse_create(TokenCursor& cursor, Statement& statement);
void parse_alter(TokenCursor& cursor, Statement& statement);
void parse_drop(TokenCursor& cursor, Statement& statement);

inline Expr symbol(std::string_view word, const Place& place) {
  return {.kind = Expr::Kind::Symbol, .place = place, .text = std::string(word)};
}

/// Moves its arguments, where a list in braces would copy whole trees.
template <class... Arguments>
Expr operation(std::string_view name, const Place& place, Arguments... arguments) {
  Expr call{.kind = Expr::Kind::Call, .place = place, .text = std::string(name)};
  (call.arguments.push_back(std::move(arguments)), ...);
  return call;
}

}  // namespace weir::sql::syntax
