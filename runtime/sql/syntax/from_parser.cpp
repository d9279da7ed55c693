// Parses the FROM clause: tables, subqueries, table functions and joins.
#include <weir/sql/grammar.hpp>
#include <weir/sql/postgres_rewrites.hpp>

#include <algorithm>
#include <array>
#include <utility>

namespace weir::sql::syntax {
namespace {

struct WindowFunction {
  std::string_view name;
  std::vector<std::string> intervals;  // the names of its parameters after DATA and TIMECOL
  std::size_t required;
};

std::optional<WindowFunction> window_function_at(const TokenCursor& cursor) {
  if (cursor.at("TUMBLE (")) return WindowFunction{"TUMBLE", {"SIZE", "OFFSET"}, 1};
  if (cursor.at("HOP (")) return WindowFunction{"HOP", {"SLIDE", "SIZE", "OFFSET"}, 2};
  if (cursor.at("CUMULATE (")) return WindowFunction{"CUMULATE", {"STEP", "SIZE", "OFFSET"}, 2};
  if (cursor.at("SESSION (")) return WindowFunction{"SESSION", {"GAP"}, 1};
  return std::nullopt;
}

void parse_window_input(TokenCursor& cursor, From& window) {
  window.inputs.push_back(parse_table_argument(cursor));
  if (!cursor.skip("PARTITION BY")) return;
  const bool parenthesized = cursor.skip("(");
  const auto at_another_key = [&] { return cursor.at(",") && !cursor.at("DESCRIPTOR (", 1) && !cursor.at("=>", 2); };
  do window.partition_by.push_back(parse_expression(cursor));
  while (at_another_key() && cursor.skip(","));
  if (parenthesized) cursor.expect(")");
}

/// Returns the index of the parameter that the next argument belongs to: the one that it names, or else `position`.
std::size_t parse_parameter(TokenCursor& cursor, const std::vector<std::string>& parameters, std::size_t position) {
  if (!cursor.at("=>", 1)) return position;
  const Name name = cursor.any_name("a parameter name");
  cursor.take();
  const auto found = std::ranges::find(parameters, in_capitals(name.text));
  if (found == parameters.end()) {
    throw SqlError(name.location, "this window has no parameter '" + name.text + "'" + did_you_mean(in_capitals(name.text), parameters));
  }
  return static_cast<std::size_t>(found - parameters.begin());
}

From parse_window_function(TokenCursor& cursor, const WindowFunction& function) {
  From window{.kind = From::Kind::Window, .location = cursor.take().location};
  const std::string name(function.name);
  std::vector<std::string> parameters = {"DATA", "TIMECOL"};
  parameters.insert(parameters.end(), function.intervals.begin(), function.intervals.end());
  std::vector<std::optional<Expr>> given(parameters.size());
  cursor.expect("(");
  std::size_t position = 0;
  do {
    const Location first = cursor.location();
    const std::size_t parameter = parse_parameter(cursor, parameters, position++);
    if (parameter >= given.size()) throw SqlError(first, name + " takes at most " + std::to_string(given.size()) + " arguments");
    if (given[parameter]) throw SqlError(first, name + " is given its argument " + parameters[parameter] + " twice");
    given[parameter] = parameter < 2 ? Expr{} : parse_expression(cursor);
    if (parameter == 0) parse_window_input(cursor, window);
    if (parameter != 1) continue;
    cursor.expect("DESCRIPTOR (");
    window.time_column = cursor.any_name("the time column");
    cursor.expect(")");
  } while (cursor.accept(","));
  cursor.expect(")");
  window.call = operation(name, cursor.since(window.location));
  for (std::size_t i = 0; i < given.size(); ++i) {
    if (!given[i] && i < 2 + function.required) throw SqlError(window.location, name + " is missing its argument " + parameters[i]);
    if (given[i] && i >= 2) window.call.arguments.push_back(std::move(*given[i]));
  }
  return window;
}

From parse_table_function(TokenCursor& cursor) {
  if (const auto window = window_function_at(cursor)) return parse_window_function(cursor, *window);
  if (at_table_function(cursor)) return parse_table_function_call(cursor);
  From function{.kind = From::Kind::Function, .call = parse_call(cursor, cursor.path("a function"))};
  function.location = location_of(function.call.path);
  if (cursor.is_postgres()) rewrite_postgres_table_function(function, cursor.grammar());
  if (function.call.is_call("UNNEST")) function.kind = From::Kind::Unnest;
  function.with_ordinality = function.kind == From::Kind::Unnest && cursor.skip("WITH ORDINALITY");
  return function;
}

From parse_named_table(TokenCursor& cursor) {
  if (cursor.grammar() == Grammar::Postgres) cursor.skip("ONLY");
  From table{.path = cursor.path("a table")};
  table.location = location_of(table.path);
  table.hints = parse_hints(cursor);
  return table;
}

From parse_table_primary(TokenCursor& cursor) {
  const bool lateral = cursor.skip("LATERAL");
  From from{.location = cursor.location()};
  if (cursor.at_subquery()) {
    from.kind = From::Kind::Subquery;
    from.query = parse_subquery(cursor);
  } else if (cursor.skip("(")) {
    from = parse_from(cursor);
    cursor.expect(")");
  } else if (cursor.skip("TABLE (")) {
    from = parse_table_function(cursor);
    cursor.expect(")");
  } else {
    const std::size_t name_tokens = cursor.is_postgres() && cursor.at(".", 1) ? 3 : 1;
    from = cursor.at_name() && cursor.at("(", name_tokens) ? parse_table_function(cursor) : parse_named_table(cursor);
  }
  from.lateral =
      from.lateral || (lateral && from.kind != From::Kind::Table && from.kind != From::Kind::Join && from.kind != From::Kind::Match);
  if (from.kind == From::Kind::Table && cursor.skip("FOR")) {
    cursor.expect("SYSTEM_TIME AS OF");
    from.as_of = parse_expression(cursor, Binding::Sum);
  }
  return from;
}

/// These keywords are not reserved: `t pivot (a, b)` is a table alias with column aliases.
void refuse_table_operators(const TokenCursor& cursor) {
  const bool may_be_alias = cursor.at("(", 1) ? cursor.at(",", 3) || cursor.at(")", 3) : !cursor.at("NULLS", 2);
  for (const char* lacking : {"PIVOT", "UNPIVOT", "EXTEND"}) {
    if (cursor.at(lacking) && !may_be_alias) cursor.refuse(lacking);
  }
  if (cursor.at("TABLESAMPLE")) cursor.refuse("TABLESAMPLE");
}

void parse_table_alias(TokenCursor& cursor, From& from) {
  Name alias = cursor.alias();
  if (alias.text.empty()) return;
  from.alias = std::move(alias);
  from.column_aliases = cursor.at("(") ? cursor.names("a column name") : std::vector<Name>();
  if (from.kind != From::Kind::Table) return;
  for (Hint& hint : parse_hints(cursor)) from.hints.push_back(std::move(hint));
}

From parse_table_factor(TokenCursor& cursor) {
  const TokenCursor::Level level(cursor, TokenCursor::Level::kQueryRule);
  From from = parse_table_primary(cursor);
  refuse_table_operators(cursor);
  parse_table_alias(cursor, from);
  if (cursor.grammar() == Grammar::Postgres) rewrite_lateral_values(from);
  refuse_table_operators(cursor);
  if (!cursor.at("MATCH_RECOGNIZE")) return from;
  cursor.add_link();
  From matched{.kind = From::Kind::Match, .location = cursor.location(), .match = std::make_shared<const Match>(parse_match(cursor))};
  matched.inputs.push_back(std::move(from));
  parse_table_alias(cursor, matched);
  return matched;
}

std::optional<JoinKind> parse_join_kind(TokenCursor& cursor) {
  constexpr std::array<std::pair<std::string_view, JoinKind>, 3> kOuterJoins = {
      {{"LEFT", JoinKind::Left}, {"RIGHT", JoinKind::Right}, {"FULL", JoinKind::Full}}};
  if (cursor.at("CROSS APPLY") || cursor.at("OUTER APPLY")) cursor.refuse("APPLY; write CROSS JOIN LATERAL or LEFT JOIN LATERAL");
  for (const auto& [word, kind] : kOuterJoins) {
    if (!cursor.skip(word)) continue;
    cursor.one_of({"JOIN", "OUTER JOIN"});
    return kind;
  }
  const bool cross = cursor.skip("CROSS");
  if (cross || cursor.skip("INNER")) cursor.expect("JOIN");
  else if (!cursor.accept("JOIN")) return std::nullopt;
  return cross ? JoinKind::Cross : JoinKind::Inner;
}

}  // namespace

From parse_table_argument(TokenCursor& cursor) {
  From input{.location = cursor.location()};
  if (!cursor.at_subquery() && !cursor.at_query()) cursor.expect("TABLE");
  cursor.skip("TABLE");
  const bool name_in_parentheses = cursor.at_name(1) && cursor.skip("(");
  if (cursor.at("(") || cursor.at_query()) {
    input.kind = From::Kind::Subquery;
    input.query = cursor.at("(") ? parse_subquery(cursor) : parse_query(cursor);
  } else {
    input.path = cursor.path("a table");
    input.location = location_of(input.path);
    input.hints = parse_hints(cursor);
    if (name_in_parentheses) cursor.expect(")");
  }
  return input;
}

// As in Flink, a comma binds as tightly as JOIN: the condition in `a, b JOIN c ON ...` sees a.
From parse_from(TokenCursor& cursor) {
  const TokenCursor::Level level(cursor, TokenCursor::Level::kQueryRule);
  From left = parse_table_factor(cursor);
  for (;;) {
    const Location first = cursor.location();
    const bool natural = cursor.skip("NATURAL");
    const auto kind = !natural && cursor.accept(",") ? JoinKind::Cross : parse_join_kind(cursor);
    if (!kind && natural) cursor.fail();
    if (!kind) return left;
    cursor.add_link();
    From join{.kind = From::Kind::Join, .location = cursor.since(first), .join = *kind, .natural = natural};
    join.inputs.push_back(std::move(left));
    join.inputs.push_back(parse_table_factor(cursor));
    if (kind != JoinKind::Cross && !natural) {
      if (cursor.one_of({"ON", "USING"}) == "ON") join.on = parse_expression(cursor);
      else join.using_columns = cursor.names("a column name");
    }
    if (cursor.grammar() == Grammar::Postgres) rewrite_join_after_comma(join);
    left = std::move(join);
  }
}

}  // namespace weir::sql::syntax
