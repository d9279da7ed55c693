#include <weir/sql/select_binder.hpp>

#include <algorithm>
#include <charconv>
#include <unordered_set>

#include <weir/rows/calls.hpp>
#include <weir/rows/simplify.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/clauses.hpp>
#include <weir/sql/join.hpp>
#include <weir/sql/subquery_join.hpp>
#include <weir/sql/values.hpp>

namespace weir::sql {
namespace {

using ExprKind = syntax::Expr::Kind;

void add_conjuncts(const syntax::Expr& condition, std::vector<const syntax::Expr*>& conjuncts) {
  if (!condition.is_call("AND")) return conjuncts.push_back(&condition);
  for (const syntax::Expr& part : condition.arguments) add_conjuncts(part, conjuncts);
}

bool tests_subquery(const syntax::Expr& conjunct) {
  return conjunct.is_call("NOT") ? tests_subquery(conjunct.arguments.front())
                                 : is_subquery(conjunct) && conjunct.kind != ExprKind::Subquery;
}

bool has_window(const syntax::Expr& expression) {
  return any_part(expression, [](const syntax::Expr& part) { return part.over != nullptr; });
}

/// The outermost ones: what is within them is refused when their arguments are bound.
void add_group_calls(const syntax::Expr& expression, std::vector<const syntax::Expr*>& calls) {
  if (expression.kind == ExprKind::Call && expression.over == nullptr && is_group_call(expression)) return calls.push_back(&expression);
  for (const syntax::Expr& argument : expression.arguments) add_group_calls(argument, calls);
  if (expression.over == nullptr) return;
  if (expression.filter != nullptr) add_group_calls(*expression.filter, calls);
  for (const syntax::Expr& key : expression.over->partition_by) add_group_calls(key, calls);
  for (const syntax::SortKey& key : expression.over->order_by) add_group_calls(key.value, calls);
}

void add_window_calls(const syntax::Expr& expression, std::vector<const syntax::Expr*>& calls) {
  if (expression.over != nullptr) return calls.push_back(&expression);
  for (const syntax::Expr& argument : expression.arguments) add_window_calls(argument, calls);
}

/// Of `ORDER BY 2`: the index 1. Empty for anything but a whole number.
std::optional<std::size_t> listed_position(const syntax::Expr& key, std::size_t count) {
  if (key.kind != ExprKind::Number || key.text.find_first_not_of("0123456789") != std::string::npos) return std::nullopt;
  std::size_t position = 0;
  std::from_chars(key.text.data(), key.text.data() + key.text.size(), position);
  if (position == 0 || position > count)
    throw SqlError(key.place, "the list has no item " + key.text + "; it has " + std::to_string(count));
  return position - 1;
}

/// The second `id` becomes `id0`, as in Flink.
void number_twins(std::vector<std::string>& names) {
  std::unordered_set<std::string> taken(names.begin(), names.end());
  std::unordered_map<std::string, std::size_t> next;  // by name, the number to try
  for (std::string& name : names) {
    const auto [entry, first] = next.try_emplace(name, 0);
    if (first) continue;
    while (!taken.insert(name + std::to_string(entry->second)).second) ++entry->second;
    name += std::to_string(entry->second);
  }
}

bool is_outer_only(const Expression& value) {
  const ColumnList columns = rows::columns_of(value);
  return !columns.empty() && columns.front() >= kOuterColumns;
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
    block_ = {one_row(query_.place), {}, outer_};
    import_columns(imported);
    block_ = binder_.bind_unnest(*query_.from, block_, nullptr);
  } else {
    bind_source();
    import_columns(imported);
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
  if (rows.is_correlated() && !rows.of_no_rows.empty()) throw SqlError(query_.place, "Weir cannot yet sort a correlated aggregate");
  result_ = std::move(rows);
  result_.of_no_rows.clear();
  return finish();
}

void SelectBinder::bind_source() {
  if (!query_.from) {
    block_ = {one_row(query_.place), {}, outer_};
    return;
  }
  const syntax::From& from = *query_.from;
  if (from.kind != syntax::From::Kind::Subquery) {
    block_ = binder_.bind_from(from, outer_);
    return;
  }
  BoundQuery inner = binder_.bind_any(*from.query, outer_);
  if (inner.is_correlated() && !inner.of_no_rows.empty()) {
    throw SqlError(from.query->place, "Weir cannot yet select from a correlated aggregate without GROUP BY");
  }
  block_ = {inner.relation, QueryBinder::scope_of(from, inner.values, inner.names), outer_};
  for (std::size_t i = 0; from.alias.text.empty() && i < inner.tables.size(); ++i) block_.scope.columns[i].inner_table = inner.tables[i];
  result_.correlated = std::move(inner.correlated);
}

void SelectBinder::bind_where() {
  if (query_.qualify) add_conjuncts(*query_.qualify, qualifying_);
  if (!query_.where) return;
  Conjuncts conjuncts;
  add_conjuncts(*query_.where, conjuncts);
  const auto names_window = [&](const syntax::Expr& part) {
    const syntax::Item* item = item_called(part, query_.items);
    if (item == nullptr || !has_window(item->value) || block_.scope.find(part.path)) return false;
    binder_.notice(part.place, "'" + item->alias.text + "' is a window function of this SELECT, so the condition counts as QUALIFY");
    return true;
  };
  Conjuncts early;
  for (const syntax::Expr* conjunct : conjuncts) (any_part(*conjunct, names_window) ? qualifying_ : early).push_back(conjunct);
  filter(early, {.clause = "WHERE", .takes_outer = true});
}

void SelectBinder::filter(const Conjuncts& conjuncts, const ClauseRules& rules) {
  BlockScope scope(binder_, block_, rules);
  Expressions plain;
  Conjuncts with_subqueries;
  for (const syntax::Expr* conjunct : conjuncts) {
    if (any_part(*conjunct, is_subquery)) with_subqueries.push_back(conjunct);
    else plain.push_back(bind_condition(*conjunct, scope, binder_.context(), rules.clause));
  }
  if (!plain.empty()) apply(rows::all_of(std::move(plain)), spanning(conjuncts.front()->place, conjuncts.back()->place));
  for (const syntax::Expr* conjunct : with_subqueries) {
    if (tests_subquery(*conjunct)) filter_by_subquery(binder_, *conjunct, block_);
    else apply(bind_condition(*conjunct, scope, binder_.context(), rules.clause), conjunct->place);
  }
}

void SelectBinder::apply(const Expression& condition, const Place& place) {
  Expressions own;
  for (const Expression& conjunct : rows::conjuncts_of(rows::simplify_condition(condition))) {
    (has_outer_columns(conjunct) ? result_.correlated : own).push_back(conjunct);
  }
  block_.relation = filtered(block_.relation, rows::all_of(std::move(own)), place);
}

void SelectBinder::settle(const Place& place) {
  Expressions inner_values;
  Expressions unequal;
  for (const Expression& conjunct : std::exchange(result_.correlated, {})) {
    const std::size_t inner = conjunct.is_call("=") && has_outer_columns(conjunct.argument(0)) ? 1 : 0;
    if (is_outer_only(conjunct)) {
      outer_filters_.push_back(conjunct);
    } else if (conjunct.is_call("=") && !has_outer_columns(conjunct.argument(inner)) && is_outer_only(conjunct.argument(1 - inner))) {
      inner_values.push_back(conjunct.argument(inner));
      ties_.push_back({conjunct.argument(1 - inner)});
    } else {
      unequal.push_back(conjunct);
    }
  }
  if (!unequal.empty()) {
    // The equalities give that join its keys.
    for (std::size_t i = inner_values.size(); i-- > 0; ties_.pop_back()) {
      unequal.push_back(rows::equals(inner_values[i], ties_.back().outer_value, binder_.session()));
    }
    const Expression condition = rows::all_of(std::move(unequal));
    ColumnList named;
    for (const std::uint32_t column : rows::columns_of(condition)) {
      if (column >= kOuterColumns) named.push_back(column - kOuterColumns);
    }
    return join_outer_values(named, condition, place);
  }
  Extended keyed = extended(block_.relation, inner_values, place);
  block_.relation = std::move(keyed.relation);
  block_.correlation.insert(block_.correlation.end(), keyed.columns.begin(), keyed.columns.end());
}

void SelectBinder::import_columns(const ColumnList& columns) {
  if (columns.empty()) return;
  for (std::uint32_t i = 0; i < columns.size(); ++i) block_.imported[columns[i]] = static_cast<std::uint32_t>(block_.relation->width()) + i;
  join_outer_values(columns, rows::boolean_of(true), query_.place);
}

void SelectBinder::join_outer_values(const ColumnList& named, const Expression& condition, const Place& place) {
  const auto width = static_cast<std::uint32_t>(block_.relation->width());
  for (std::uint32_t i = 0; i < named.size(); ++i) {
    block_.correlation.push_back(width + i);
    ties_.push_back({rows::shift_columns(outer_->relation->column(named[i]), kOuterColumns), true});
  }
  const ColumnList places = places_among(named, outer_->relation->width());
  JoinClause clause = cross_join_of(binder_, block_.relation, bind_distinct(binder_, with_columns(outer_->relation, named), place), place);
  clause.condition = rows::rewrite(condition, [&](const Expression& part) -> std::optional<Expression> {
    if (!part.is_column() || part.index() < kOuterColumns) return std::nullopt;
    return Expression::column(width + places[part.index() - kOuterColumns], part.type(), std::string(part.name()));
  });
  block_.relation = joined(std::move(clause));
}

std::vector<const syntax::Expr*> SelectBinder::late_expressions() const {
  std::vector<const syntax::Expr*> expressions;
  expressions.reserve(query_.items.size());
  for (const syntax::Item& item : query_.items) expressions.push_back(&item.value);
  expressions.insert(expressions.end(), qualifying_.begin(), qualifying_.end());
  for (const syntax::SortKey& key : query_.order_by) expressions.push_back(&key.value);
  return expressions;
}

std::vector<syntax::Expr> SelectBinder::group_keys() const {
  std::vector<syntax::Expr> keys = query_.group_by;
  const std::function<void(syntax::Expr&)> replace_alias = [&](syntax::Expr& key) {
    if (key.is_call("GROUPING SETS") || key.is_call("ROLLUP") || key.is_call("CUBE") || key.is_call("ROW")) {
      std::ranges::for_each(key.arguments, replace_alias);
    } else if (const syntax::Item* item = item_called(key, query_.items); item != nullptr && !block_.scope.find(key.path)) {
      key = item->value;
    }
  };
  for (syntax::Expr& key : keys) {
    const std::optional<std::size_t> position = listed_position(key, query_.items.size());
    if (!position) {
      replace_alias(key);
      continue;
    }
    const auto before = std::span(query_.items).first(*position + 1);
    if (std::ranges::any_of(before, [](const syntax::Item& item) { return item.value.kind == ExprKind::Star; })) {
      throw SqlError(key.place, "GROUP BY cannot count the columns of a '*'; name the column");
    }
    key = query_.items[*position].value;
  }
  return keys;
}

void SelectBinder::bind_groups() {
  GroupClause clause{.place = query_.group_by_place, .keys = group_keys(), .calls = {}};
  for (const syntax::Expr* expression : late_expressions()) add_group_calls(*expression, clause.calls);
  if (query_.having) add_group_calls(*query_.having, clause.calls);
  if (clause.keys.empty() && clause.calls.empty() && !query_.having) return;
  if (clause.keys.empty()) clause.place = clause.calls.empty() ? query_.having->place : clause.calls.front()->place;
  settle(clause.place);
  Groups groups = bind_group_by(binder_, clause, block_);
  Grouping grouping;
  for (const Groups::Key& key : groups.keys) grouping.keys.emplace(key.of_rows, key.of_groups);
  for (std::size_t i = 0; i < block_.imported.size(); ++i) {  // they are the first of the correlation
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

void SelectBinder::bind_windows() {
  std::vector<const syntax::Expr*> calls;
  for (const syntax::Expr* expression : late_expressions()) add_window_calls(*expression, calls);
  if (!calls.empty()) {
    settle(calls.front()->place);
    const Expressions values = bind_over(binder_, calls, block_);
    for (std::size_t i = 0; i < calls.size(); ++i) windows_.emplace(calls[i], values[i]);
  }
  filter(qualifying_, {.clause = "QUALIFY", .takes_outer = true, .windows = &windows_, .aliases = &query_.items});
}

void SelectBinder::bind_items() {
  BlockScope scope(binder_, block_, {.clause = "the list of a SELECT", .takes_outer = true, .windows = &windows_});
  for (const syntax::Item& item : query_.items) {
    const syntax::Expr& value = item.value;
    if (value.kind == ExprKind::Star) {
      bind_star(value);
      continue;
    }
    const bool named = value.kind == ExprKind::Name || value.kind == ExprKind::Field;
    const std::string name = named ? value.path.back().text : "EXPR$" + std::to_string(result_.values.size());
    result_.values.push_back(bind_expression(value, scope, binder_.context()));
    result_.names.push_back(item.alias.text.empty() ? name : item.alias.text);
    result_.tables.push_back(value.kind == ExprKind::Name && value.path.size() == 2 ? value.path.front().text : "");
  }
  number_twins(result_.names);
}

void SelectBinder::bind_star(const syntax::Expr& star) {
  const auto add = [&](const Expression& value, const std::string& name, const std::string& table) {
    result_.values.push_back(block_.grouping == nullptr ? value : block_.grouping->of_groups(value, star.place));
    result_.names.push_back(name);
    result_.tables.push_back(table);
  };
  const std::vector<const NamedColumn*> columns = block_.scope.star(star.path);
  for (const NamedColumn* column : columns)
    add(column->value, column->name, column->table.empty() ? column->inner_table : column->table.back());
  if (!columns.empty()) return;
  if (star.path.empty()) throw SqlError(star.place, "'*' needs a FROM");
  const std::optional<Scope::Found> found = block_.scope.find(star.path);
  if (!found) {
    syntax::Path whole = star.path;
    whole.push_back({"*", star.place});
    block_.scope.fail_unknown(whole);
  }
  Expression row = found->column->value;
  for (std::size_t i = found->names; i < star.path.size(); ++i) row = bind_field(row, star.path[i]);
  if (row.type().id != rows::TypeId::Row) throw SqlError(star.place, "'.*' needs a table or a ROW, not " + rows::to_text(row.type()));
  for (std::size_t i = 0; i < row.type().fields.size(); ++i) add(rows::field_of(row, i), row.type().fields[i].name, "");
}

void SelectBinder::bind_values_of_no_rows() {
  const bool correlated = !block_.correlation.empty() || !outer_filters_.empty();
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
  throw SqlError(query_.place, "Weir cannot yet say what this correlated aggregate gives where it finds no rows; add a GROUP BY");
}

Expression SelectBinder::bind_sort_key(const syntax::Expr& key) {
  if (const std::optional<std::size_t> position = listed_position(key, result_.values.size())) return result_.values[*position];
  if (key.kind == ExprKind::Name && key.path.size() == 1) {
    const auto named = std::ranges::find(result_.names, key.path.front().text);
    if (named != result_.names.end()) return result_.values[static_cast<std::size_t>(named - result_.names.begin())];
  }
  BlockScope scope(binder_, block_, {.clause = "ORDER BY", .windows = &windows_, .aliases = &query_.items, .aliases_first = true});
  Expression value = bind_expression(key, scope, binder_.context());
  if (query_.distinct && std::ranges::find(result_.values, value) == result_.values.end()) {
    throw SqlError(key.place, "SELECT DISTINCT can be sorted only by what its list has");
  }
  return value;
}

ColumnList SelectBinder::project(const Expressions& extra) {
  Expressions results;
  std::vector<std::string> names;
  std::unordered_map<Expression, std::uint32_t, Expression::Hash> places;
  const auto add = [&](const Expression& value, const std::string& name) {
    const auto index = static_cast<std::uint32_t>(results.size());
    results.push_back(value);
    names.push_back(name);
    places.try_emplace(value, index);
    return index;
  };
  const auto place_of = [&](const Expression& value) { return places.contains(value) ? places.at(value) : add(value, ""); };
  const auto carried = [&](const Expression& value) {
    return rows::rewrite(value, [&](const Expression& part) -> std::optional<Expression> {
      if (!part.has_columns()) return part;
      return has_outer_columns(part) ? std::nullopt : std::optional(Expression::column(place_of(part), part.type(), rows::to_text(part)));
    });
  };
  for (std::size_t i = 0; i < result_.values.size(); ++i) {
    Expression& value = result_.values[i];
    value = has_outer_columns(value) ? carried(value) : Expression::column(add(value, result_.names[i]), value.type(), result_.names[i]);
  }
  for (Expression& conjunct : result_.correlated) conjunct = carried(conjunct);
  for (std::uint32_t& column : block_.correlation) column = place_of(block_.relation->column(column));
  ColumnList extra_places;
  for (const Expression& value : extra) extra_places.push_back(place_of(value));
  block_.relation = projected(block_.relation, std::move(results), std::move(names), query_.place);
  return extra_places;
}

BoundQuery SelectBinder::finish() {
  Expressions sort_keys;
  for (const syntax::SortKey& key : query_.order_by) sort_keys.push_back(bind_sort_key(key.value));
  const bool listed_outer = std::ranges::any_of(result_.values, has_outer_columns);
  if ((query_.distinct && listed_outer) || std::ranges::any_of(sort_keys, has_outer_columns)) {
    throw SqlError(query_.place, "Weir cannot yet use a column of an enclosing query with DISTINCT or ORDER BY");
  }
  if (query_.distinct || has_order()) settle(query_.place);
  const ColumnList keys = project(sort_keys);
  if (query_.distinct) block_.relation = bind_distinct(binder_, block_.relation, query_.place);
  if (has_order()) block_.relation = bind_order(binder_, query_, {block_.relation, keys, block_.correlation});
  for (std::size_t i = 0; i < ties_.size(); ++i) {
    const Expressions sides = {block_.relation->column(block_.correlation[i]), ties_[i].outer_value};
    result_.correlated.push_back(ties_[i].null_matches ? rows::negation_of(rows::make_call("IS DISTINCT FROM", sides, binder_.session()))
                                                       : rows::equals(sides[0], sides[1], binder_.session()));
  }
  result_.correlated.insert(result_.correlated.end(), outer_filters_.begin(), outer_filters_.end());
  result_.relation = std::move(block_.relation);
  return std::move(result_);
}

}  // namespace weir::sql
