#include <weir/sql/select_syntax.hpp>

#include <algorithm>
#include <charconv>
#include <unordered_set>

#include <weir/sql/block_scope.hpp>
#include <weir/sql/clauses.hpp>
#include <weir/sql/postgres_rewrites.hpp>

namespace weir::sql {
namespace {

/// Returns the value of a key that is an integer literal, or 0 if it is too large.
std::optional<std::size_t> written_position(const syntax::Expr& key) {
  if (key.kind != syntax::Expr::Kind::Number || key.text.find_first_not_of("0123456789") != std::string::npos) return std::nullopt;
  std::size_t position = 0;
  std::from_chars(key.text.data(), key.text.data() + key.text.size(), position);
  return position;
}

/// A number in GROUP BY is a constant, as in Flink, unless it is the position of an item that can be a key.
bool is_constant_key(const syntax::Expr& key, const syntax::Query& query, const ExpressionContext& context) {
  const std::optional<std::size_t> position = written_position(key);
  if (!position) return false;
  if (*position >= 1 && *position <= query.items.size())
    return any_part(query.items[*position - 1].value, [&](const syntax::Expr& part) { return is_group_call(part, context); });
  // If this is the only key, a column in the select list could not be bound, so a wrong position is the more likely mistake.
  const auto is_column = [](const syntax::Item& item) { return item.value.kind == syntax::Expr::Kind::Name; };
  const auto is_star = [](const syntax::Item& item) { return item.value.kind == syntax::Expr::Kind::Star; };
  return std::ranges::none_of(query.items, is_star) && (query.group_by.size() > 1 || std::ranges::none_of(query.items, is_column));
}

}  // namespace

void add_conjuncts(const syntax::Expr& condition, std::vector<const syntax::Expr*>& conjuncts) {
  if (!condition.is_call("AND")) return conjuncts.push_back(&condition);
  for (const syntax::Expr& part : condition.arguments) add_conjuncts(part, conjuncts);
}

bool tests_subquery(const syntax::Expr& conjunct) {
  return conjunct.is_call("NOT") ? tests_subquery(conjunct.arguments.front())
                                 : is_subquery(conjunct) && conjunct.kind != syntax::Expr::Kind::Subquery;
}

bool has_window(const syntax::Expr& expression) {
  return any_part(expression, [](const syntax::Expr& part) { return part.over != nullptr; });
}

void add_group_calls(const syntax::Expr& expression, const ExpressionContext& context, std::vector<const syntax::Expr*>& calls) {
  if (is_group_call(expression, context)) return calls.push_back(&expression);
  for (const syntax::Expr& argument : expression.arguments) add_group_calls(argument, context, calls);
  if (expression.over == nullptr) return;
  if (expression.filter != nullptr) add_group_calls(*expression.filter, context, calls);
  for (const syntax::Expr& key : expression.over->partition_by) add_group_calls(key, context, calls);
  for (const syntax::SortKey& key : expression.over->order_by) add_group_calls(key.value, context, calls);
}

void add_window_calls(const syntax::Expr& expression, std::vector<const syntax::Expr*>& calls) {
  if (expression.over != nullptr) return calls.push_back(&expression);
  for (const syntax::Expr& argument : expression.arguments) add_window_calls(argument, calls);
}

std::optional<std::size_t> listed_position(const syntax::Expr& key, std::size_t count) {
  const std::optional<std::size_t> position = written_position(key);
  if (!position) return std::nullopt;
  if (*position == 0 || *position > count)
    throw SqlError(sqlstate::kInvalidColumnReference, key.location,
                   "the select list has no item " + key.text + "; it has " + std::to_string(count));
  return *position - 1;
}

void make_names_unique(std::vector<std::string>& names) {
  std::unordered_set<std::string> taken(names.begin(), names.end());
  std::unordered_map<std::string, std::size_t> next;  // for each name, the next suffix to try
  for (std::string& name : names) {
    const auto [entry, first] = next.try_emplace(name, 0);
    if (first) continue;
    while (!taken.insert(name + std::to_string(entry->second)).second) ++entry->second;
    name += std::to_string(entry->second);
  }
}

std::vector<syntax::Expr> group_keys(const syntax::Query& query, const Scope& scope, const ExpressionContext& context) {
  std::vector<syntax::Expr> keys = query.group_by;
  const std::function<void(syntax::Expr&)> replace_alias = [&](syntax::Expr& key) {
    if (key.is_call("GROUPING SETS") || key.is_call("ROLLUP") || key.is_call("CUBE") || key.is_call("ROW")) {
      std::ranges::for_each(key.arguments, replace_alias);
    } else if (const syntax::Item* item = item_called(key, query.items); item != nullptr && !scope.find(key.path)) {
      key = item->value;
    } else if (context.follows_postgres() && (key.kind != syntax::Expr::Kind::Name || !scope.find(key.path))) {
      key = syntax::sort_expression(key, query.items);
    }
  };
  for (syntax::Expr& key : keys) {
    if (is_constant_key(key, query, context)) continue;
    const std::optional<std::size_t> position = listed_position(key, query.items.size());
    if (!position) {
      replace_alias(key);
      continue;
    }
    const auto before = std::span(query.items).first(*position + 1);
    if (std::ranges::any_of(before, [](const syntax::Item& item) { return item.value.kind == syntax::Expr::Kind::Star; })) {
      throw SqlError(key.location, "GROUP BY cannot refer by position to the columns of a '*'; name the column");
    }
    key = query.items[*position].value;
  }
  return keys;
}

}  // namespace weir::sql
