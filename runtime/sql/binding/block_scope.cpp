#include <weir/sql/block_scope.hpp>

#include <algorithm>

#include <weir/sql/clauses.hpp>
#include <weir/sql/postgres_queries.hpp>

namespace weir::sql {
namespace {

/// Like Scope::find(), but in `a.b` a table of an enclosing query takes precedence over a column of this one.
std::optional<Scope::Found> find_in_block(const Block& block, const syntax::Path& path) {
  const std::optional<Scope::Found> found = block.scope.find(path);
  if (!found || found->names > 1 || path.size() == 1) return found;
  for (const Block* outer = block.outer; outer != nullptr; outer = outer->outer) {
    if (outer->scope.star({path.front()}).empty()) continue;
    if (const auto further = outer->scope.find(path); further && further->names > 1) return std::nullopt;
  }
  return found;
}

}  // namespace

bool has_outer_columns(const Expression& expression) {
  const ColumnList columns = rows::columns_of(expression);
  return !columns.empty() && columns.back() >= kOuterColumns;
}

ColumnList outer_columns_of(const Expression& expression) {
  ColumnList columns;
  for (const std::uint32_t column : rows::columns_of(expression)) {
    if (column >= kOuterColumns) columns.push_back(column - kOuterColumns);
  }
  return columns;
}

bool Grouping::covers(const Expression& value) const {
  bool covered = true;
  rows::walk(value, [&](const Expression& part) {
    if (keys.contains(part)) return false;
    if (part.is_column() && part.index() < kOuterColumns) covered = false;
    return covered;
  });
  return covered;
}

Expression Grouping::of_groups(const Expression& value, const Location& location) const {
  return rows::rewrite(value, [&](const Expression& part) -> std::optional<Expression> {
    if (part.is_constant()) return part;
    if (const auto key = keys.find(part); key != keys.end()) return key->second;
    if (!part.is_column() || part.index() >= kOuterColumns) return std::nullopt;
    throw SqlError(sqlstate::kGroupingError, location,
                   "'" + std::string(part.name()) + "' must appear in GROUP BY or be used in an aggregate function");
  });
}

bool is_subquery(const syntax::Expr& expression) { return expression.query != nullptr; }

bool any_part(const syntax::Expr& expression, const std::function<bool(const syntax::Expr&)>& matches) {
  const auto within = [&](const syntax::Expr& part) { return any_part(part, matches); };
  if (matches(expression) || std::ranges::any_of(expression.arguments, within)) return true;
  if (expression.filter != nullptr && within(*expression.filter)) return true;
  return expression.over != nullptr && (std::ranges::any_of(expression.over->partition_by, within) ||
                                        std::ranges::any_of(expression.over->order_by, within, &syntax::SortKey::value));
}

const syntax::Item* item_called(const syntax::Expr& name, const std::vector<syntax::Item>& items) {
  if (name.kind != syntax::Expr::Kind::Name || name.path.size() != 1) return nullptr;
  const auto found = std::ranges::find_if(items, [&](const syntax::Item& item) { return item.alias.text == name.path.front().text; });
  return found == items.end() ? nullptr : &*found;
}

ExpressionScope::Resolved BlockScope::resolve(const syntax::Path& path) {
  // If t is a table of this block, `t.x` is not searched for in enclosing blocks.
  const bool own_table = path.size() > 1 && !block_.scope.star({path.front()}).empty();
  if (const std::optional<Scope::Found> found = find_in_block(block_, path)) {
    if (found->by_inner_table) {
      binder_.notice(path.front().location, "'" + path.front().text + "' is a table inside a subquery; Flink would not resolve it here");
    }
    if (!rules_.takes_outer && has_outer_columns(found->column->value)) {
      throw SqlError(sqlstate::kFeatureNotSupported, syntax::location_of(path),
                     "Weir does not support a correlated column in " + std::string(rules_.clause));
    }
    block_.uses_own_column = true;
    return {found->column->value, found->names};
  }
  if (const std::optional<Resolved> outer = own_table ? std::nullopt : resolve_in(block_.outer, path)) {
    block_.uses_outer_column = true;
    const bool waits = rules_.takes_outer && block_.imported.empty();
    return {waits ? rows::shift_columns(outer->value, kOuterColumns) : imported_into(block_, outer->value, syntax::location_of(path)),
            outer->names};
  }
  block_.uses_own_column = true;
  if (const auto field = block_.scope.find_field(path); field && !has_outer_columns(field->value)) return *field;
  if (auto row = binder_.context().postgres == nullptr ? std::nullopt : bind_whole_row(block_.scope, path, binder_.context()))
    return {*row, path.size()};
  if (!own_table && path.size() > 1 && block_.outer != nullptr && !block_.outer->scope.star({path.front()}).empty()) {
    block_.outer->scope.fail_unknown(path);
  }
  block_.scope.fail_unknown(path);
}

std::optional<ExpressionScope::Resolved> BlockScope::resolve_in(const Block* block, const syntax::Path& path) const {
  if (block == nullptr) return std::nullopt;
  const Location location = syntax::location_of(path);
  std::optional<Resolved> resolved;
  if (const std::optional<Scope::Found> found = find_in_block(*block, path)) {
    block->uses_own_column = true;
    resolved = {found->column->value, found->names};
  } else if (const std::optional<Resolved> outer = resolve_in(block->outer, path)) {
    block->uses_outer_column = true;
    resolved = {imported_into(*block, outer->value, location), outer->names};
  } else if (!block_.scope.find_field(path)) {
    resolved = block->scope.find_field(path);
    if (resolved) block->uses_own_column = true;
  }
  if (!resolved) return std::nullopt;
  if (has_outer_columns(resolved->value))
    throw SqlError(sqlstate::kFeatureNotSupported, location, "Weir does not support this correlated value in a subquery");
  if (block->grouping != nullptr) resolved->value = block->grouping->of_groups(resolved->value, location);
  return resolved;
}

Expression BlockScope::imported_into(const Block& block, const Expression& value, const Location& location) const {
  return rows::rewrite(value, [&](const Expression& part) -> std::optional<Expression> {
    if (!part.is_column()) return std::nullopt;
    const auto found = block.imported.find(part.index());
    if (found == block.imported.end()) throw OuterColumnsWanted(location, rules_.clause, block.outer, rows::columns_of(value));
    return Expression::column(found->second, part.type(), std::string(part.name()));
  });
}

const syntax::Item* BlockScope::aliased_item(const syntax::Expr& expression) const {
  const syntax::Item* item = rules_.aliases == nullptr ? nullptr : item_called(expression, *rules_.aliases);
  return item != nullptr && (rules_.aliases_first || !block_.scope.find(expression.path)) ? item : nullptr;
}

std::optional<Expression> BlockScope::intercept(const syntax::Expr& expression) {
  if (expression.kind == syntax::Expr::Kind::Star && !expression.path.empty() && binder_.context().postgres != nullptr) {
    block_.uses_own_column = true;
    const std::optional<Expression> row = bind_whole_row(block_.scope, expression.path, binder_.context());
    return row && block_.grouping != nullptr && !of_rows_ ? block_.grouping->of_groups(*row, expression.location) : row;
  }
  if (of_rows_) return std::nullopt;
  if (const syntax::Item* item = aliased_item(expression)) {
    BlockScope plain(binder_, block_, {.clause = rules_.clause, .takes_outer = rules_.takes_outer, .windows = rules_.windows});
    return bind_expression(item->value, plain, binder_.context());
  }
  if (expression.over != nullptr) {
    if (rules_.windows != nullptr && rules_.windows->contains(&expression)) return rules_.windows->at(&expression);
    throw SqlError(sqlstate::kWindowingError, expression.location,
                   "OVER is not allowed in " + std::string(rules_.clause) + "; compute it in a subquery");
  }
  if (is_group_call(expression, binder_.context())) {
    if (block_.grouping != nullptr && block_.grouping->calls.contains(&expression)) return block_.grouping->calls.at(&expression);
    throw SqlError(sqlstate::kGroupingError, expression.location,
                   expression.text + " is an aggregate or group function, which is not allowed in " + std::string(rules_.clause));
  }
  if (rules_.subqueries != nullptr && rules_.subqueries->contains(&expression)) return rules_.subqueries->at(&expression);
  if (is_subquery(expression)) return bind_subquery_value(binder_, expression, block_);
  if (block_.grouping == nullptr) return std::nullopt;
  const bool mixed = any_part(expression, [&](const syntax::Expr& part) {
    return part.over != nullptr || is_subquery(part) || is_group_call(part, binder_.context()) || aliased_item(part) != nullptr;
  });
  return mixed ? std::nullopt : bind_of_groups(expression);
}

std::optional<Expression> BlockScope::bind_of_groups(const syntax::Expr& expression) {
  if (expression.kind == syntax::Expr::Kind::Symbol || expression.kind == syntax::Expr::Kind::Star) return std::nullopt;
  BlockScope rows(binder_, block_, rules_);
  rows.of_rows_ = true;
  const Expression value = bind_expression(expression, rows, binder_.context());
  // If a call is not computable from the keys as a whole, its arguments are tried next, since binding may restructure a key inside it, as
  // in `(a AND b) AND c`.
  if (!expression.arguments.empty() && !block_.grouping->covers(value)) return std::nullopt;
  return block_.grouping->of_groups(value, expression.location);
}

}  // namespace weir::sql
