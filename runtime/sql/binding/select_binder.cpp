#include <weir/sql/select_binder.hpp>

#include <algorithm>
#include <unordered_map>

#include <weir/rows/calls.hpp>
#include <weir/rows/simplify.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/clauses.hpp>
#include <weir/sql/clock_conditions.hpp>
#include <weir/sql/postgres_keys.hpp>
#include <weir/sql/postgres_queries.hpp>
#include <weir/sql/postgres_rewrites.hpp>
#include <weir/sql/select_syntax.hpp>
#include <weir/sql/values.hpp>

namespace weir::sql {
namespace {

/// Returns true if a Top-N is to be followed by a sort of the rows that remain at the end of the input.
bool sorts_final_rows(const Relation& top, const ScriptSettings& settings) {
  const auto given = settings.given.find("weir.sort-top-n");
  return given != settings.given.end() && equal_but_for_case(given->second, "true") && top.properties().bounded &&
         !top.properties().append_only();
}

/// On the PostgreSQL port, returns the side of an inner join that is an UNNEST. It is bound last, since it may use the enclosing query.
std::optional<std::size_t> side_of_unnest(const syntax::Query& query, const ExpressionContext& context) {
  if (context.postgres == nullptr || !query.from || query.from->kind != syntax::From::Kind::Join) return std::nullopt;
  if (query.from->join != syntax::JoinKind::Cross && query.from->join != syntax::JoinKind::Inner) return std::nullopt;
  for (const std::size_t side : {1U, 0U}) {
    if (query.from->inputs[side].kind == syntax::From::Kind::Unnest) return side;
  }
  return std::nullopt;
}

}  // namespace

BoundQuery BoundQuery::of(RelationPtr relation) {
  BoundQuery query{std::move(relation), {}, {}};
  query.values = query.relation->all_columns();
  for (const Attribute& column : query.relation->columns()) query.names.push_back(column.name);
  return query;
}

bool BoundQuery::is_correlated() const { return !correlated.empty() || std::ranges::any_of(values, has_outer_columns); }

BoundQuery SelectBinder::bind(const ColumnList& imported) && {
  if (query_.from && query_.from->kind == syntax::From::Kind::Unnest) {
    block_ = {one_row(query_.location), {}, outer_};
    correlation_.import_columns(imported, query_.location);
    block_ = binder_.bind_unnest(*query_.from, block_, nullptr);
  } else if (const std::optional<std::size_t> side = imported.empty() ? std::nullopt : side_of_unnest(query_, binder_.context())) {
    block_ = binder_.bind_from(query_.from->inputs[1 - *side], outer_);
    correlation_.import_columns(imported, query_.location);
    block_ = binder_.bind_unnest(query_.from->inputs[*side], block_, &*query_.from);
  } else {
    bind_source();
    correlation_.import_columns(imported, query_.location);
  }
  bind_where();
  bind_groups();
  bind_windows();
  bind_items();
  bind_values_of_no_rows();
  return finish();
}

BoundQuery SelectBinder::bind_order_of(BoundQuery rows) && {
  if (!has_order()) return rows;
  block_ = {rows.relation, QueryBinder::scope_of({}, rows.values, rows.names), outer_};
  if (rows.is_correlated() && !rows.of_no_rows.empty())
    throw SqlError(sqlstate::kFeatureNotSupported, query_.location,
                   "Weir does not support ORDER BY or LIMIT on a correlated aggregate without GROUP BY");
  result_ = std::move(rows);
  result_.of_no_rows.clear();
  correlation_.waiting() = std::exchange(result_.correlated, {});
  return finish();
}

SelectBinder::Outputs SelectBinder::bind_outputs(Block source) && {
  block_ = std::move(source);
  bind_items();
  Expressions sort_keys = mapped(query_.order_by, [&](const syntax::SortKey& key) { return bind_sort_key(key.value); });
  return {std::move(block_.relation), std::move(result_.values), std::move(sort_keys)};
}

/// Binds FROM. A correlated subquery in FROM is not turned into a join here: its correlated conjuncts are deferred like this SELECT's own.
void SelectBinder::bind_source() {
  if (!query_.from) {
    block_ = {one_row(query_.location), {}, outer_};
    return;
  }
  const syntax::From& from = *query_.from;
  if (from.kind != syntax::From::Kind::Subquery) {
    block_ = binder_.bind_from(from, outer_);
    return;
  }
  BoundQuery inner = binder_.bind_any(*from.query, outer_);
  if (inner.is_correlated() && !inner.of_no_rows.empty()) {
    throw SqlError(sqlstate::kFeatureNotSupported, from.query->location,
                   "Weir does not support selecting from a correlated aggregate without GROUP BY");
  }
  block_ = {inner.relation, QueryBinder::scope_of(from, inner.values, inner.names), outer_};
  for (std::size_t i = 0; from.alias.text.empty() && i < inner.tables.size(); ++i) block_.scope.columns[i].inner_table = inner.tables[i];
  correlation_.waiting() = std::move(inner.correlated);
}

/// Binds WHERE. A conjunct that uses the alias of a window function cannot be evaluated yet, and is moved to QUALIFY.
void SelectBinder::bind_where() {
  if (query_.qualify) add_conjuncts(*query_.qualify, qualifying_);
  if (!query_.where) return;
  Conjuncts conjuncts;
  add_conjuncts(*query_.where, conjuncts);
  const auto names_window = [&](const syntax::Expr& part) {
    const syntax::Item* item = item_called(part, query_.items);
    if (item == nullptr || !has_window(item->value) || block_.scope.find(part.path)) return false;
    binder_.notice(part.location, "'" + item->alias.text + "' is a window function of this SELECT, so the condition is applied as QUALIFY");
    return true;
  };
  Conjuncts early;
  for (const syntax::Expr* conjunct : conjuncts) (any_part(*conjunct, names_window) ? qualifying_ : early).push_back(conjunct);
  filter(early, {.clause = "WHERE", .takes_outer = true});
}

/// Applies the plain conjuncts first, so that the joins of the subqueries see fewer rows. A conjunct that only tests a subquery becomes a
/// semi join or an anti join.
void SelectBinder::filter(const Conjuncts& conjuncts, const ClauseRules& rules) {
  BlockScope scope(binder_, block_, rules);
  Expressions plain;
  Conjuncts with_subqueries;
  for (const syntax::Expr* conjunct : conjuncts) {
    if (any_part(*conjunct, is_subquery)) with_subqueries.push_back(conjunct);
    else plain.push_back(bind_condition(*conjunct, scope, binder_.context(), rules.clause));
  }
  if (!plain.empty()) apply(rows::all_of(std::move(plain)), spanning(conjuncts.front()->location, conjuncts.back()->location));
  for (const syntax::Expr* conjunct : with_subqueries) {
    if (tests_subquery(*conjunct)) filter_by_subquery(binder_, *conjunct, block_);
    else apply(bind_condition(*conjunct, scope, binder_.context(), rules.clause), conjunct->location);
  }
}

/// Filters the block by the uncorrelated conjuncts, and defers the others to the join with the enclosing query.
void SelectBinder::apply(const Expression& condition, const Location& location) {
  Expressions own;
  for (const Expression& conjunct : rows::conjuncts_of(rows::simplify_condition(condition))) {
    if (has_outer_columns(conjunct)) refuse_clock_condition(conjunct, binder_.settings(), location);
    (has_outer_columns(conjunct) ? correlation_.waiting() : own).push_back(conjunct);
  }
  block_.relation = bind_filter(binder_, block_.relation, own, location);
}

std::vector<const syntax::Expr*> SelectBinder::late_expressions() const {
  std::vector<const syntax::Expr*> expressions = mapped(query_.items, [&](const syntax::Item& item) { return &item.value; });
  expressions.insert(expressions.end(), qualifying_.begin(), qualifying_.end());
  for (const syntax::SortKey& key : query_.order_by) expressions.push_back(&key.value);
  return expressions;
}

/// Binds GROUP BY and HAVING. The aggregate calls of all later clauses are collected and bound at once. From then on the block has a
/// Grouping, through which expressions can refer only to keys and to those calls.
void SelectBinder::bind_groups() {
  GroupClause clause{.location = query_.group_by_location, .keys = group_keys(query_, block_.scope, binder_.context()), .calls = {}};
  for (const syntax::Expr* expression : late_expressions()) add_group_calls(*expression, binder_.context(), clause.calls);
  if (query_.having) add_group_calls(*query_.having, binder_.context(), clause.calls);
  if (clause.keys.empty() && clause.calls.empty() && !query_.having) return;
  if (clause.keys.empty()) clause.location = clause.calls.empty() ? query_.having->location : clause.calls.front()->location;
  correlation_.settle(clause.location);
  Groups groups = bind_group_by(binder_, clause, block_);
  Grouping grouping;
  for (const Groups::Key& key : groups.keys) grouping.keys.emplace(key.of_rows, key.of_groups);
  for (std::size_t i = 0; i < block_.imported.size(); ++i) {  // imported columns come first in the correlation
    grouping.keys.emplace(block_.relation->column(block_.correlation[i]), groups.relation->column(groups.correlation[i]));
  }
  if (groups.of_no_rows.size() == clause.calls.size() && clause.keys.empty()) {
    Grouping no_rows;
    for (std::size_t i = 0; i < clause.calls.size(); ++i) no_rows.calls.emplace(clause.calls[i], groups.of_no_rows[i]);
    no_rows_ = std::make_shared<Grouping>(std::move(no_rows));
  }
  for (std::size_t i = 0; i < clause.calls.size(); ++i) grouping.calls.emplace(clause.calls[i], groups.calls[i]);
  block_.relation = std::move(groups.relation);
  block_.correlation = std::move(groups.correlation);
  block_.grouping = std::make_shared<Grouping>(std::move(grouping));
  if (!query_.having) return;
  Conjuncts conjuncts;
  add_conjuncts(*query_.having, conjuncts);
  filter(conjuncts, {.clause = "HAVING", .takes_outer = true, .aliases = &query_.items});
}

/// Binds all calls with OVER in advance, then applies QUALIFY.
void SelectBinder::bind_windows() {
  std::vector<const syntax::Expr*> calls;
  for (const syntax::Expr* expression : late_expressions()) add_window_calls(*expression, calls);
  if (!calls.empty()) {
    correlation_.settle(calls.front()->location);
    const Expressions values = bind_over(binder_, calls, block_);
    for (std::size_t i = 0; i < calls.size(); ++i) windows_.emplace(calls[i], values[i]);
  }
  filter(qualifying_, {.clause = "QUALIFY", .takes_outer = true, .windows = &windows_, .aliases = &query_.items});
}

void SelectBinder::bind_items() {
  const bool follows_postgres = binder_.context().follows_postgres();
  const BoundCalls sets = binder_.context().postgres == nullptr ? BoundCalls() : bind_set_returning_calls(binder_, query_.items, block_);
  BlockScope scope(binder_, block_, {.clause = "the select list", .takes_outer = true, .windows = &windows_, .subqueries = &sets});
  for (const syntax::Item& item : query_.items) {
    const syntax::Expr& value = item.value;
    if (value.kind == syntax::Expr::Kind::Star) {
      bind_star(value);
      continue;
    }
    const bool named = value.kind == syntax::Expr::Kind::Name || value.kind == syntax::Expr::Kind::Field;
    const std::string name = follows_postgres ? syntax::postgres_column_name(value)
                             : named          ? value.path.back().text
                                              : "EXPR$" + std::to_string(result_.values.size());
    result_.values.push_back(bind_expression(value, scope, binder_.context()));
    // A constant that is a key is NULL in the grouping sets that lack it.
    if (Expression& last = result_.values.back();
        follows_postgres && block_.grouping && last.is_constant() && block_.grouping->keys.contains(last))
      last = block_.grouping->keys.at(last);
    result_.names.push_back(item.alias.text.empty() ? name : item.alias.text);
    result_.tables.push_back(value.kind == syntax::Expr::Kind::Name && value.path.size() == 2 ? value.path.front().text : "");
  }
  if (!follows_postgres) make_names_unique(result_.names);
  notice_clock_values(binder_, *block_.relation, result_.values, "the select list", query_.location);
}

/// Expands `*`, `table.*`, or `row.*` for a column of the type ROW.
void SelectBinder::bind_star(const syntax::Expr& star) {
  const auto add = [&](const Expression& value, const std::string& name, const std::string& table) {
    result_.values.push_back(block_.grouping == nullptr ? value : block_.grouping->of_groups(value, star.location));
    result_.names.push_back(name);
    result_.tables.push_back(table);
  };
  const std::vector<const NamedColumn*> columns = block_.scope.star(star.path);
  for (const NamedColumn* column : columns)
    add(column->value, column->name, column->table.empty() ? column->inner_table : column->table.back());
  if (!columns.empty()) return;
  if (star.path.empty()) throw SqlError(star.location, "'*' needs a FROM");
  const std::optional<Scope::Found> found = block_.scope.find(star.path);
  if (!found) {
    syntax::Path whole = star.path;
    whole.push_back({"*", star.location});
    block_.scope.fail_unknown(whole);
  }
  Expression row = found->column->value;
  for (std::size_t i = found->names; i < star.path.size(); ++i) row = bind_field(row, star.path[i]);
  if (row.type().id != rows::TypeId::Row) throw SqlError(star.location, "'.*' needs a table or a ROW, not " + rows::to_text(row.type()));
  for (std::size_t i = 0; i < row.type().fields.size(); ++i) add(rows::field_of(row, i), row.type().fields[i].name, "");
}

/// For a subquery that is a global aggregate, computes the select list for empty input, such as 0 for COUNT(*). After decorrelation such a
/// subquery has no group for an outer row without matches, so the join must supply these values (the "COUNT bug"). A correlated query for
/// which they cannot be derived is rejected, unless HAVING would drop that row anyway.
void SelectBinder::bind_values_of_no_rows() {
  const bool correlated = correlation_.has_settled();
  if (no_rows_ == nullptr || outer_ == nullptr) return;
  const auto has_subquery = [](const syntax::Expr* expression) { return any_part(*expression, is_subquery); };
  const bool plain = windows_.empty() && qualifying_.empty() && !query_.limit && !query_.offset &&
                     std::ranges::none_of(late_expressions(), has_subquery) && !(query_.having && has_subquery(&*query_.having));
  Block empty = block_;
  empty.grouping = no_rows_;
  empty.imported.clear();
  BlockScope scope(binder_, empty, {.clause = "a subquery", .takes_outer = true, .aliases = &query_.items});
  if (plain && !query_.having) {
    for (const syntax::Item& item : query_.items) result_.of_no_rows.push_back(bind_expression(item.value, scope, binder_.context()));
    return;
  }
  if (!correlated || (plain && rows::simplify_condition(bind_expression(*query_.having, scope, binder_.context())).is_false())) return;
  throw SqlError(query_.location, "Weir cannot determine the result of this correlated aggregate for empty input; add a GROUP BY");
}

/// A sort key is a position in the select list, the name of an output column, or an expression, tried in that order.
Expression SelectBinder::bind_sort_key(const syntax::Expr& key) {
  if (const std::optional<std::size_t> position = listed_position(key, result_.values.size())) return result_.values[*position];
  if (key.kind == syntax::Expr::Kind::Name && key.path.size() == 1) {
    const auto named = std::ranges::find(result_.names, key.path.front().text);
    if (named != result_.names.end()) return result_.values[static_cast<std::size_t>(named - result_.names.begin())];
  }
  BlockScope scope(
      binder_, block_,
      {.clause = "ORDER BY", .windows = &windows_, .aliases = &query_.items, .aliases_first = !binder_.context().follows_postgres()});
  Expression value = bind_expression(key, scope, binder_.context());
  if (query_.distinct && std::ranges::find(result_.values, value) == result_.values.end()) {
    throw SqlError(sqlstate::kInvalidColumnReference, key.location,
                   "with SELECT DISTINCT, ORDER BY expressions must appear in the select list");
  }
  return value;
}

ColumnList SelectBinder::project(const Expressions& extra) {
  Expressions results;
  std::vector<std::string> names;
  std::unordered_map<Expression, std::uint32_t, Expression::Hash> indexes;
  const auto add = [&](const Expression& value, const std::string& name) {
    const auto index = static_cast<std::uint32_t>(results.size());
    results.push_back(value);
    names.push_back(name);
    indexes.try_emplace(value, index);
    return index;
  };
  const auto index_of = [&](const Expression& value) { return indexes.contains(value) ? indexes.at(value) : add(value, ""); };
  const auto carried = [&](const Expression& value) {
    return rows::rewrite(value, [&](const Expression& part) -> std::optional<Expression> {
      if (!part.has_columns()) return part;
      return has_outer_columns(part) ? std::nullopt : std::optional(Expression::column(index_of(part), part.type(), rows::to_text(part)));
    });
  };
  for (std::size_t i = 0; i < result_.values.size(); ++i) {
    Expression& value = result_.values[i];
    value = has_outer_columns(value) ? carried(value) : Expression::column(add(value, result_.names[i]), value.type(), result_.names[i]);
  }
  for (Expression& conjunct : correlation_.waiting()) conjunct = carried(conjunct);
  for (std::uint32_t& column : block_.correlation) column = index_of(block_.relation->column(column));
  ColumnList extra_indexes = mapped(extra, [&](const Expression& value) { return index_of(value); });
  block_.relation = projected(block_.relation, std::move(results), std::move(names), query_.location);
  return extra_indexes;
}

/// Projects to the select list, and applies DISTINCT, ORDER BY and LIMIT.
BoundQuery SelectBinder::finish() {
  const Expressions sort_keys =
      mapped(query_.order_by, [&](const syntax::SortKey& key) { return postgres_sort_key(bind_sort_key(key.value), binder_.context()); });
  for (const Expression& value : query_.distinct ? result_.values : sort_keys) {
    if (has_outer_columns(value)) throw OuterColumnsWanted(query_.location, "DISTINCT or ORDER BY", outer_, outer_columns_of(value));
  }
  notice_clock_values(binder_, *block_.relation, sort_keys, "ORDER BY", query_.location);
  if (query_.distinct || has_order()) correlation_.settle(query_.location);
  const ColumnList keys = project(sort_keys);
  if (query_.distinct) block_.relation = bind_distinct(binder_, block_.relation, query_.location, block_.correlation);
  if (has_order()) block_.relation = bind_order(binder_, query_, {block_.relation, keys, block_.correlation});
  if (binder_.outermost_ == &query_ && !keys.empty() && sorts_final_rows(*block_.relation, binder_.settings())) {
    const syntax::Query unlimited{.location = query_.location, .order_by = query_.order_by};
    block_.relation = bind_order(binder_, unlimited, {block_.relation, keys, block_.correlation});
  }
  result_.correlated = correlation_.condition();
  result_.relation = std::move(block_.relation);
  return std::move(result_);
}

}  // namespace weir::sql
