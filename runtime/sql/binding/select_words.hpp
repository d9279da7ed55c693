// What a SELECT's words say before any of them is bound. Pointers lead into the syntax tree.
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
/// These two add the outermost calls: what is within them is refused when their arguments are bound.
void add_group_calls(const syntax::Expr& expression, std::vector<const syntax::Expr*>& calls);
void add_window_calls(const syntax::Expr& expression, std::vector<const syntax::Expr*>& calls);

/// Of `ORDER BY 2`: the index 1. Empty for anything but a whole number. Throws SqlError if the list of `count` items has no such item.
std::optional<std::size_t> listed_position(const syntax::Expr& key, std::size_t count);
/// The second `id` becomes `id0`, as in Flink.
void number_twins(std::vector<std::string>& names);
/// The keys of GROUP BY, with the items of the list in the place of their positions, and of their aliases unless `scope` has such a column.
std::vector<syntax::Expr> group_keys(const syntax::Query& query, const Scope& scope);

}  // namespace weir::sql
