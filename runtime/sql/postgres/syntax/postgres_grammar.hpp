// The rules that PostgreSQL's grammar adds to Weir's. The parser calls them only for a query of the PostgreSQL port. A rule that returns
// nullopt or false has consumed nothing.
#pragma once

#include <optional>

#include <weir/sql/grammar.hpp>

namespace weir::sql::syntax {

/// A parameter, `type 'text'`, `ARRAY(query)`, or a function without parentheses such as current_user.
std::optional<Expr> parse_postgres_primary(TokenCursor& cursor);
/// Applies the next operator to `left`, if it is one that Weir's grammar lacks and binds at least as tightly as `loosest`.
bool parse_postgres_infix(TokenCursor& cursor, Expr& left, Binding loosest);
/// A type that Weir lacks, or names differently.
std::optional<TypeName> parse_postgres_type(TokenCursor& cursor);

}  // namespace weir::sql::syntax
