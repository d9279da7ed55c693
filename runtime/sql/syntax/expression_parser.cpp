// Operators, by precedence.
#include <weir/sql/grammar.hpp>
#include <weir/sql/postgres_grammar.hpp>

#include <algorithm>
#include <array>
#include <utility>

namespace weir::sql::syntax {
namespace {

struct InfixWord {
  std::string_view phrase;
  Binding binding;
};

constexpr std::array<InfixWord, 24> kInfixWords = {{
    {"OR", Binding::Or},
    {"AND", Binding::And},
    {"=", Binding::Comparison},
    {"<>", Binding::Comparison},
    {"<", Binding::Comparison},
    {"<=", Binding::Comparison},
    {">", Binding::Comparison},
    {">=", Binding::Comparison},
    {"IS", Binding::Comparison},
    {"IN", Binding::Predicate},
    {"BETWEEN", Binding::Predicate},
    {"LIKE", Binding::Predicate},
    {"ILIKE", Binding::Predicate},
    {"SIMILAR TO", Binding::Predicate},
    {"OVERLAPS", Binding::Predicate},
    {"||", Binding::Concatenation},
    {"+", Binding::Sum},
    {"-", Binding::Sum},
    {"*", Binding::Product},
    {"/", Binding::Product},
    {"%", Binding::Product},
    {"::", Binding::Suffix},
    {"[", Binding::Suffix},
    {".", Binding::Suffix},
}};

Binding tighter(Binding binding) { return static_cast<Binding>(static_cast<int>(binding) + 1); }

Expr negated(Expr inner) {
  const Location location = inner.location;
  return operation("NOT", location, std::move(inner));
}

const InfixWord* infix_at(const TokenCursor& cursor) {
  const bool behind_not = cursor.at("NOT");
  for (const InfixWord& word : kInfixWords) {
    if (cursor.at(word.phrase, behind_not ? 1 : 0)) return !behind_not || word.binding == Binding::Predicate ? &word : nullptr;
  }
  return nullptr;
}

Expr parse_prefixed(TokenCursor& cursor) {
  const Location first = cursor.location();
  if (cursor.at("-") && cursor.at(Token::Kind::Number, 1)) {
    cursor.take();
    std::string number = "-" + cursor.take().text;
    return {.kind = Expr::Kind::Number, .location = cursor.since(first), .text = std::move(number)};
  }
  if (!cursor.at("NOT") && !cursor.at("-") && !cursor.at("+")) return parse_primary(cursor);
  const std::string name = in_capitals(cursor.take().text);
  Expr inner = parse_expression(cursor, name == "NOT" ? Binding::Not : Binding::Sign);
  return operation(name, cursor.since(first), std::move(inner));
}

Expr parse_is(TokenCursor& cursor, Expr left) {
  const Location first = left.location;
  const bool is_not = cursor.accept("NOT");
  const std::string_view what = cursor.one_of({"NULL", "TRUE", "FALSE", "UNKNOWN", "DISTINCT FROM", "JSON"});
  Expr test = operation("IS " + std::string(what == "UNKNOWN" ? "NULL" : what), {}, std::move(left));
  if (what == "DISTINCT FROM") test.arguments.push_back(parse_expression(cursor, Binding::Predicate));
  if (what == "JSON") {
    const bool said = cursor.at("VALUE") || cursor.at("SCALAR") || cursor.at("ARRAY") || cursor.at("OBJECT");
    test.arguments.push_back(symbol(said ? in_capitals(cursor.take().text) : "VALUE", first));
  }
  test.location = cursor.since(first);
  return is_not ? negated(std::move(test)) : std::move(test);
}

std::string_view opposite_comparison(std::string_view comparison) {
  constexpr std::array<std::string_view, 6> kPairs = {"=", "<>", "<", ">=", ">", "<="};
  return kPairs[static_cast<std::size_t>(std::ranges::find(kPairs, comparison) - kPairs.begin()) ^ 1];
}

/// `x > ALL (a, b)` is `x > a AND x > b`.
Expr parse_compared_list(TokenCursor& cursor, const Expr& left, std::string_view comparison, std::string_view connective) {
  cursor.expect("(");
  cursor.add_link();
  std::vector<Expr> values = parse_expressions(cursor);
  cursor.expect(")");
  if (values.size() == 1) {
    const std::string name = std::string(comparison) + (connective == "AND" ? " ALL" : " ANY");
    return operation(name, cursor.since(left.location), left, std::move(values[0]));
  }
  cursor.count_copies(left, values.size() - 1);
  Expr list = operation(connective, cursor.since(left.location));
  for (Expr& value : values) list.arguments.push_back(operation(comparison, list.location, left, std::move(value)));
  return list;
}

/// `x > ALL (query)`
Expr parse_quantified(TokenCursor& cursor, Expr left, std::string_view comparison) {
  const bool all = equal_but_for_case(cursor.take().text, "ALL");
  if (!cursor.at_subquery()) return parse_compared_list(cursor, left, comparison, all ? "AND" : "OR");
  if (all) comparison = opposite_comparison(comparison);
  Expr test{.kind = comparison == "=" ? Expr::Kind::InQuery : Expr::Kind::SomeQuery, .query = parse_subquery(cursor)};
  if (comparison != "=") test.text = comparison;
  test.location = cursor.since(left.location);
  test.arguments.push_back(std::move(left));
  return all ? negated(std::move(test)) : std::move(test);
}

void parse_in(TokenCursor& cursor, Expr& test) {
  if (cursor.at_subquery()) {
    test.kind = Expr::Kind::InQuery;
    test.text.clear();
    test.query = parse_subquery(cursor);
    return;
  }
  cursor.expect("(");
  for (Expr& value : parse_expressions(cursor)) test.arguments.push_back(std::move(value));
  cursor.expect(")");
}

void parse_overlaps(TokenCursor& cursor, Expr& test) {
  test.arguments.push_back(parse_expression(cursor, Binding::Concatenation));
  for (Expr& period : std::exchange(test.arguments, {})) {
    if (!period.is_call("ROW") || period.arguments.size() != 2) throw SqlError(period.location, "OVERLAPS takes (begin, end) on each side");
    for (Expr& time : period.arguments) test.arguments.push_back(std::move(time));
  }
}

Expr parse_predicate(TokenCursor& cursor, Expr left, std::string_view word) {
  const Location first = left.location;
  Expr test = operation(word, {}, std::move(left));
  if (word == "IN") {
    parse_in(cursor, test);
  } else if (word == "OVERLAPS") {
    parse_overlaps(cursor, test);
  } else if (word == "BETWEEN") {
    if (!cursor.skip("ASYMMETRIC") && cursor.skip("SYMMETRIC")) test.text = "BETWEEN SYMMETRIC";
    test.arguments.push_back(parse_expression(cursor, Binding::Concatenation));
    cursor.expect("AND");
    test.arguments.push_back(parse_expression(cursor, Binding::Concatenation));
  } else {
    test.arguments.push_back(parse_expression(cursor, Binding::Concatenation));
    if (cursor.skip("ESCAPE")) test.arguments.push_back(parse_expression(cursor, Binding::Concatenation));
  }
  test.location = cursor.since(first);
  return test;
}

Expr parse_suffix(TokenCursor& cursor, Expr left, std::string_view word) {
  const Location first = left.location;
  Expr whole = operation(word == "::" ? "CAST" : word == "[" ? "ITEM" : "", {}, std::move(left));
  if (word == "::") {
    whole.type = std::make_shared<const TypeName>(parse_type(cursor));
  } else if (word == "[") {
    whole.arguments.push_back(parse_expression(cursor));
    cursor.expect("]");
  } else {
    whole.kind = Expr::Kind::Field;
    whole.path.push_back(cursor.any_name("a field name"));
  }
  whole.location = cursor.since(first);
  return whole;
}

Expr parse_infix(TokenCursor& cursor, Expr left, const InfixWord& infix) {
  const bool is_not = cursor.skip("NOT");
  const std::string_view word = infix.phrase;
  cursor.expect(word);
  if (word == "IS") return parse_is(cursor, std::move(left));
  if (infix.binding == Binding::Suffix) return parse_suffix(cursor, std::move(left), word);
  if (infix.binding == Binding::Predicate) {
    Expr test = parse_predicate(cursor, std::move(left), word);
    return is_not ? negated(std::move(test)) : std::move(test);
  }
  if (infix.binding == Binding::Comparison && (cursor.at("ALL (") || cursor.at("ANY (") || cursor.at("SOME ("))) {
    return parse_quantified(cursor, std::move(left), word);
  }
  const Location first = left.location;
  Expr whole = operation(word, {}, std::move(left));
  do whole.arguments.push_back(parse_expression(cursor, tighter(infix.binding)));
  while (infix.binding <= Binding::And && cursor.skip(word));
  whole.location = cursor.since(first);
  return whole;
}

}  // namespace

Expr parse_expression(TokenCursor& cursor, Binding loosest) {
  const TokenCursor::Level level(cursor);
  Expr left = parse_prefixed(cursor);
  while (true) {
    if (cursor.is_postgres() && parse_postgres_infix(cursor, left, loosest)) continue;
    const InfixWord* const infix = infix_at(cursor);
    if (infix == nullptr || infix->binding < loosest) break;
    if (cursor.at(". *")) break;  // of COUNT(x.*)
    cursor.add_link();
    left = parse_infix(cursor, std::move(left), *infix);
  }
  return left;
}

std::vector<Expr> parse_expressions(TokenCursor& cursor) {
  std::vector<Expr> list;
  do list.push_back(parse_expression(cursor));
  while (cursor.accept(","));
  return list;
}

}  // namespace weir::sql::syntax
