// Inspects the syntax tree of a SELECT before it is bound. Returned pointers refer into the tree.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <weir/sql/scope.hpp>

namespace weir::sql {

void add_conjuncts(const syntax::Expr& condition, std::vector<const syntax::Expr*>& conjuncts);
/// Whether it is EXISTS, IN or SOME of a subquery, under any number of NOTs.
bool tests_subquery(const syntax::Expr& conjunct);
bool has_window(const syntax::Expr& expression);
/// These two collect only the outermost calls. Nested ones are rejected when the arguments are bound.
void add_group_calls(const syntax::Expr& expression, const ExpressionContext& context, std::vector<const syntax::Expr*>& calls);
void add_window_calls(const syntax::Expr& expression, std::vector<const syntax::Expr*>& calls);

/// Returns the index 1 for `ORDER BY 2`, and nullopt for anything but an integer literal. Throws SqlError if a select list of `count` items
/// has no such item.
std::optional<std::size_t> listed_position(const syntax::Expr& key, std::size_t count);
/// Makes duplicate names unique as Flink does: the second `id` becomes `id0`.
void make_names_unique(std::vector<std::string>& names);
/// Returns the keys of GROUP BY, with positions replaced by items of the select list. Aliases are replaced too, unless `scope` has a column
/// of that name.
std::vector<syntax::Expr> group_keys(const syntax::Query& query, const Scope& scope, const ExpressionContext& context);

}  // namespace weir::sql
