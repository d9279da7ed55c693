// Queries: WITH, SELECT, VALUES, set operations, ORDER BY and LIMIT.
#include <weir/sql/grammar.hpp>
#include <weir/sql/postgres_rewrites.hpp>

#include <utility>

namespace weir::sql::syntax {
namespace {

Query parse_whole_query(TokenCursor& cursor);

Item parse_item(TokenCursor& cursor) {
  if (cursor.at("*")) return {{.kind = Expr::Kind::Star, .location = cursor.take().location}};
  std::size_t ahead = 0;
  while ((cursor.at(Token::Kind::Word, ahead) || cursor.at(Token::Kind::QuotedName, ahead)) && cursor.at(".", ahead + 1)) ahead += 2;
  if (ahead > 0 && cursor.at("*", ahead)) {
    Expr star{.kind = Expr::Kind::Star, .path = cursor.path("a table")};
    cursor.expect(". *");
    star.location = cursor.since(star.path[0].location);
    return {std::move(star)};
  }
  Item item{parse_expression(cursor)};
  item.alias = cursor.alias();
  return item;
}

Expr parse_grouping(TokenCursor& cursor) {
  const TokenCursor::Level level(cursor);
  const Location first = cursor.location();
  if (cursor.skip("( )")) return operation("ROW", cursor.since(first));
  const std::string_view name = cursor.at("GROUPING SETS") ? "GROUPING SETS"
                                : cursor.at("ROLLUP (")    ? "ROLLUP"
                                : cursor.at("CUBE (")      ? "CUBE"
                                                           : "";
  if (name.empty()) return parse_expression(cursor);
  cursor.expect(name);
  cursor.expect("(");
  Expr sets = operation(name, {});
  do sets.arguments.push_back(parse_grouping(cursor));
  while (cursor.accept(","));
  cursor.expect(")");
  sets.location = cursor.since(first);
  return sets;
}

bool at_window_clause(const TokenCursor& cursor, std::size_t ahead) { return cursor.at("WINDOW", ahead) && cursor.at("AS (", ahead + 2); }

/// The WINDOW clause of a SELECT follows the calls that use it, so it is parsed first. Returns the position of its end.
std::size_t parse_windows_ahead(TokenCursor& cursor) {
  std::size_t ahead = 0;
  for (; !at_window_clause(cursor, ahead); ahead = cursor.after(ahead)) {
    if (cursor.at(Token::Kind::End, ahead) || cursor.at(")", ahead) || cursor.at(";", ahead) || cursor.at("SELECT", ahead)) return 0;
  }
  const std::size_t begin = cursor.position();
  cursor.go_to(begin + ahead + 1);
  do {
    const Name name = cursor.name("a window name");
    cursor.expect("AS");
    auto window = std::make_shared<const Over>(parse_window(cursor));
    if (!cursor.windows().emplace(name.text, std::move(window)).second)
      throw SqlError(name.location, "window '" + name.text + "' is defined twice");
  } while (cursor.accept(","));
  const std::size_t end = cursor.position();
  cursor.go_to(begin);
  return end;
}

void parse_select(TokenCursor& cursor, Query& select) {
  TokenCursor::Windows outer_windows = std::exchange(cursor.windows(), {});
  const std::size_t behind_windows = parse_windows_ahead(cursor);
  select.hints = parse_hints(cursor);
  if (cursor.is_postgres() && cursor.skip("DISTINCT ON (")) {
    select.distinct_on = parse_expressions(cursor);
    cursor.expect(")");
  }
  select.distinct = !cursor.skip("ALL") && cursor.skip("DISTINCT");
  do select.items.push_back(parse_item(cursor));
  while (cursor.accept(","));
  if (cursor.accept("FROM")) select.from = parse_from(cursor);
  if (cursor.accept("WHERE")) select.where = parse_expression(cursor);
  if (const Location first = cursor.location(); cursor.begin("GROUP BY")) {
    select.group_by_location = cursor.since(first);
    if (cursor.at("DISTINCT")) cursor.refuse("GROUP BY DISTINCT");
    if (cursor.at("ALL ;") || cursor.at("ALL )")) cursor.refuse("GROUP BY ALL without keys");
    cursor.skip("ALL");
    do select.group_by.push_back(parse_grouping(cursor));
    while (cursor.accept(","));
  }
  if (cursor.is_postgres() && !select.group_by.empty()) rewrite_grouped_set(select);
  if (cursor.accept("HAVING")) select.having = parse_expression(cursor);
  if (at_window_clause(cursor, 0) && behind_windows > cursor.position()) cursor.go_to(behind_windows);
  if (cursor.skip("QUALIFY")) select.qualify = parse_expression(cursor);
  cursor.windows() = std::move(outer_windows);
}

/// `VALUES 1, 2` has two rows of one value.
std::vector<Expr> parse_values_row(TokenCursor& cursor) {
  Expr row = parse_expression(cursor);
  if (row.is_call("ROW") && !row.arguments.empty()) return std::move(row.arguments);
  std::vector<Expr> single;
  single.push_back(std::move(row));
  return single;
}

Query parse_query_core(TokenCursor& cursor) {
  if (cursor.skip("(")) {
    Query inner = parse_whole_query(cursor);
    cursor.expect(")");
    return inner;
  }
  Query query{.location = cursor.location()};
  if (cursor.skip("TABLE")) {
    query.items.push_back({{.kind = Expr::Kind::Star, .location = query.location}});
    query.from = From{.path = cursor.path("a table")};
    query.from->location = location_of(query.from->path);
  } else if (!cursor.skip("VALUE") && cursor.one_of({"SELECT", "VALUES"}) == "SELECT") {
    parse_select(cursor, query);
  } else {
    query.kind = Query::Kind::Values;
    do query.rows.push_back(parse_values_row(cursor));
    while (cursor.accept(","));
  }
  return query;
}

Query parent_of(Query child, Query::Kind kind, const Location& location) {
  Query parent{.kind = kind, .location = location};
  parent.inputs.push_back(std::move(child));
  return parent;
}

std::optional<Query::Kind> set_operation_at(const TokenCursor& cursor) {
  if (cursor.at("UNION")) return Query::Kind::Union;
  if (cursor.at("EXCEPT") || cursor.at("MINUS")) return Query::Kind::Except;
  if (cursor.at("INTERSECT")) return Query::Kind::Intersect;
  return std::nullopt;
}

/// INTERSECT binds more tightly than UNION and EXCEPT. Its operands therefore contain no set operation, and theirs contain only INTERSECT.
Query parse_set_operations(TokenCursor& cursor, std::optional<Query::Kind> only) {
  const TokenCursor::Level level(cursor, TokenCursor::Level::kQueryRule);
  Query left = parse_query_core(cursor);
  bool is_own_list = false;
  for (auto kind = set_operation_at(cursor); kind && (!only || kind == only); kind = set_operation_at(cursor)) {
    const Location first = cursor.take().location;
    const bool all = !cursor.skip("DISTINCT") && cursor.accept("ALL");
    if (!std::exchange(is_own_list, true) || left.kind != *kind || left.all != all) {
      cursor.add_link();
      left = parent_of(std::move(left), *kind, cursor.since(first));
      left.all = all;
    }
    left.inputs.push_back(parse_set_operations(cursor, kind == Query::Kind::Intersect ? Query::Kind::Select : Query::Kind::Intersect));
  }
  return left;
}

std::vector<NamedQuery> parse_with(TokenCursor& cursor) {
  std::vector<NamedQuery> named;
  if (!cursor.skip("WITH")) return named;
  const bool recursive = cursor.at("RECURSIVE") && cursor.at_name(1);
  if (recursive && !cursor.is_postgres()) cursor.refuse("WITH RECURSIVE");
  if (recursive) cursor.take();
  do {
    NamedQuery& query = named.emplace_back(NamedQuery{.name = cursor.name("a name for the query"), .recursive = recursive});
    if (cursor.at("(")) query.columns = cursor.names("a column name");
    cursor.expect("AS");
    if (cursor.is_postgres() && !cursor.skip("MATERIALIZED")) cursor.skip("NOT MATERIALIZED");
    query.query = parse_subquery(cursor);
  } while (cursor.accept(","));
  return named;
}

void parse_order_and_limit(TokenCursor& cursor, Query& query) {
  if (cursor.begin("ORDER BY")) query.order_by = parse_sort_keys(cursor);
  if (cursor.accept("LIMIT") && !cursor.skip("ALL")) query.limit = parse_expression(cursor);
  if (cursor.skip("OFFSET")) {
    query.offset = parse_expression(cursor);
    if (!cursor.skip("ROWS")) cursor.skip("ROW");
    if (cursor.is_postgres() && !query.limit && cursor.skip("LIMIT") && !cursor.skip("ALL")) query.limit = parse_expression(cursor);
  }
  if (query.limit || !cursor.skip("FETCH")) return;
  cursor.one_of({"FIRST", "NEXT"});
  query.limit =
      cursor.at("ROW ONLY") ? Expr{.kind = Expr::Kind::Number, .location = cursor.location(), .text = "1"} : parse_expression(cursor);
  if (cursor.is_postgres() && cursor.at("WITH TIES", 1)) cursor.refuse("WITH TIES; filter by RANK() instead");
  cursor.one_of({"ROWS ONLY", "ROW ONLY"});
}

bool has_outer_clauses(const Query& query) { return !query.with.empty() || !query.order_by.empty() || query.limit || query.offset; }

Query parse_whole_query(TokenCursor& cursor) {
  const TokenCursor::Level level(cursor, TokenCursor::Level::kQueryRule);
  Query clauses{.with = parse_with(cursor)};
  Query body = parse_set_operations(cursor, std::nullopt);
  parse_order_and_limit(cursor, clauses);
  if (clauses.order_by.empty()) rewrite_distinct_on(body);
  if (!has_outer_clauses(clauses)) return body;
  if (const Location location = body.location; has_outer_clauses(body)) body = parent_of(std::move(body), Query::Kind::Nested, location);
  body.with = std::move(clauses.with);
  body.order_by = std::move(clauses.order_by);
  body.limit = std::move(clauses.limit);
  body.offset = std::move(clauses.offset);
  rewrite_distinct_on(body);
  return body;
}

Name parse_hint_word(TokenCursor& cursor) {
  if (cursor.at(Token::Kind::Text) || cursor.at(Token::Kind::Number)) {
    const Token& token = cursor.take();
    return {token.text, token.location};
  }
  const Path path = cursor.path("a name or a string");
  Name word{path[0].text, location_of(path)};
  for (std::size_t i = 1; i < path.size(); ++i) word.text += "." + path[i].text;
  return word;
}

}  // namespace

std::shared_ptr<const Query> parse_query(TokenCursor& cursor) { return std::make_shared<const Query>(parse_whole_query(cursor)); }

std::shared_ptr<const Query> parse_subquery(TokenCursor& cursor) {
  cursor.expect("(");
  auto query = parse_query(cursor);
  cursor.expect(")");
  return query;
}

std::vector<Hint> parse_hints(TokenCursor& cursor) {
  std::vector<Hint> hints;
  while (cursor.skip("/*+")) {
    do {
      Hint& hint = hints.emplace_back(Hint{cursor.any_name("a hint")});
      hint.name.text = in_capitals(hint.name.text);
      if (cursor.skip("( )") || !cursor.accept("(")) continue;
      do {
        Name word = parse_hint_word(cursor);
        if (cursor.accept("=")) hint.options.push_back({std::move(word), parse_hint_word(cursor)});
        else hint.words.push_back(std::move(word));
      } while (cursor.accept(","));
      cursor.expect(")");
    } while (cursor.accept(",") || cursor.at_name());
    cursor.expect("*/");
  }
  return hints;
}

}  // namespace weir::sql::syntax
