// The grammar rules that call each other across files; README.md has the grammar. Each consumes its tokens from the cursor, or throws
// SqlError. Only the parser's own files include this header.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <weir/sql/statement.hpp>
#include <weir/sql/token_cursor.hpp>

namespace weir::sql::syntax {

inline constexpr const char* kNotInScripts =
    "a script cannot change a cluster's catalog; send this statement with 'weir query', psql, or Execute in the dashboard";

/// How tightly operators bind, loosest first.
enum class Binding : std::uint8_t { Or, And, Not, Comparison, Predicate, Concatenation, Sum, Product, Power, Sign, Suffix };

/// Consumes operators that bind at least as tightly as `loosest`.
Expr parse_expression(TokenCursor& cursor, Binding loosest = Binding::Or);
std::vector<Expr> parse_expressions(TokenCursor& cursor);
Expr parse_primary(TokenCursor& cursor);
/// Starts at the parenthesis after the function's name.
Expr parse_call(TokenCursor& cursor, Path name);
/// Parses the arguments of a function that has keywords among them, up to the closing parenthesis. Returns false for any other function.
bool parse_special_arguments(TokenCursor& cursor, Expr& call);
/// A unit of time as a Symbol.
Expr parse_unit(TokenCursor& cursor);
bool at_unit(const TokenCursor& cursor, std::size_t ahead);
/// `( ... )` after OVER or in a WINDOW clause.
Over parse_window(TokenCursor& cursor);
std::vector<SortKey> parse_sort_keys(TokenCursor& cursor);
/// The keys after PARTITION BY, with or without parentheses.
std::vector<Expr> parse_partition_keys(TokenCursor& cursor);

TypeName parse_type(TokenCursor& cursor);

std::shared_ptr<const Query> parse_query(TokenCursor& cursor);
/// `( query )`
std::shared_ptr<const Query> parse_subquery(TokenCursor& cursor);
From parse_from(TokenCursor& cursor);
/// `TABLE t` or `TABLE (query)` among the arguments of a function.
From parse_table_argument(TokenCursor& cursor);
/// Returns true at the name of a function whose first argument is a table.
bool at_table_function(const TokenCursor& cursor);
From parse_table_function_call(TokenCursor& cursor);
Match parse_match(TokenCursor& cursor);
/// Returns no hints if the cursor is not at one.
std::vector<Hint> parse_hints(TokenCursor& cursor);

/// `( 'key' = 'value', ... )`
std::vector<Option> parse_options(TokenCursor& cursor);
/// A column, a watermark or a key, which is added to `table`.
void parse_table_element(TokenCursor& cursor, TableDefinition& table);
/// What follows CREATE, ALTER or DROP.
void parse_create(TokenCursor& cursor, Statement& statement);
void parse_alter(TokenCursor& cursor, Statement& statement);
void parse_drop(TokenCursor& cursor, Statement& statement);

inline Expr symbol(std::string_view word, const Location& location) {
  return {.kind = Expr::Kind::Symbol, .location = location, .text = std::string(word)};
}

/// Moves its arguments, whereas an initializer list would copy whole trees.
template <class... Arguments>
Expr operation(std::string_view name, const Location& location, Arguments... arguments) {
  Expr call{.kind = Expr::Kind::Call, .location = location, .text = std::string(name)};
  (call.arguments.push_back(std::move(arguments)), ...);
  return call;
}

}  // namespace weir::sql::syntax
