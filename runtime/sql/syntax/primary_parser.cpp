// Parses the operands of operators: literals, names, CASE, and anything in parentheses or brackets.
#include <weir/sql/grammar.hpp>
#include <weir/sql/postgres_grammar.hpp>

#include <algorithm>
#include <array>
#include <utility>

namespace weir::sql::syntax {
namespace {

constexpr std::array<std::string_view, 19> kTimeUnits = {"YEAR",   "QUARTER",     "MONTH",       "WEEK",       "DAY",  "HOUR",   "MINUTE",
                                                         "SECOND", "MILLISECOND", "MICROSECOND", "NANOSECOND", "DOW",  "ISODOW", "ISOYEAR",
                                                         "DOY",    "DECADE",      "CENTURY",     "MILLENNIUM", "EPOCH"};

/// Returns the time unit that a token names, or an empty string.
std::string_view unit_named(const Token& token) {
  if (token.kind != Token::Kind::Word) return {};
  std::string word = in_capitals(token.text);
  if (word.starts_with("SQL_TSI_")) word.erase(0, 8);
  if (word.ends_with('S')) word.pop_back();
  if (word == "DAYOFWEEK") return "DOW";
  if (word == "DAYOFYEAR") return "DOY";
  const auto* unit = std::ranges::find(kTimeUnits, word);
  return unit == kTimeUnits.end() ? std::string_view() : *unit;
}

Expr parse_interval_unit(TokenCursor& cursor) {
  Expr unit = parse_unit(cursor);
  if (!cursor.skip("(")) return unit;
  do cursor.whole_number("a precision");
  while (cursor.skip(","));
  cursor.expect(")");
  return unit;
}

bool at_interval(const TokenCursor& cursor) {
  if (!cursor.at("INTERVAL")) return false;
  const std::size_t value = cursor.at("-", 1) || cursor.at("+", 1) ? 2 : 1;
  if (cursor.at(Token::Kind::Text, value)) return true;
  return (cursor.at(Token::Kind::Number, value) || cursor.at_name(value) || cursor.at("(", value)) && at_unit(cursor, cursor.after(value));
}

/// In `FLOOR(t - INTERVAL '1' HOUR TO DAY)` the TO belongs to FLOOR.
bool at_end_of_range(const TokenCursor& cursor, std::string_view first) {
  constexpr std::array<std::string_view, 4> kOfDay = {"DAY", "HOUR", "MINUTE", "SECOND"};
  const std::string_view last = unit_named(cursor.peek(1));
  if (first == "YEAR") return last == "MONTH";
  return std::find(std::ranges::find(kOfDay, first), kOfDay.end(), last) != kOfDay.end() && last != first;
}

/// `INTERVAL n DAY` is `n * INTERVAL '1' DAY`.
Expr parse_interval(TokenCursor& cursor) {
  const Location first = cursor.take().location;
  const bool negative = cursor.skip("-");
  if (!negative) cursor.skip("+");
  Expr interval{.kind = Expr::Kind::Interval, .text = "1"};
  std::optional<Expr> factor;
  if (cursor.at(Token::Kind::Text) || cursor.at(Token::Kind::Number)) interval.text = cursor.take().text;
  else factor = parse_expression(cursor, Binding::Suffix);
  if (negative && interval.text.starts_with('+')) interval.text.erase(0, 1);
  if (negative) interval.text = interval.text.starts_with('-') ? interval.text.substr(1) : "-" + interval.text;
  interval.arguments.push_back(parse_interval_unit(cursor));
  if (at_end_of_range(cursor, interval.arguments[0].text) && cursor.skip("TO")) interval.arguments.push_back(parse_interval_unit(cursor));
  interval.location = cursor.since(first);
  return factor ? operation("*", {}, std::move(*factor), std::move(interval)) : std::move(interval);
}

bool at_typed_text(const TokenCursor& cursor) {
  if (!cursor.at("DATE") && !cursor.at("TIME") && !cursor.at("TIMESTAMP") && !cursor.at("TIMESTAMP_LTZ")) return false;
  return cursor.at(Token::Kind::Text, 1) || (cursor.at("WITH LOCAL TIME ZONE", 1) && cursor.at(Token::Kind::Text, 5));
}

Expr parse_case(TokenCursor& cursor) {
  Expr choice = operation(cursor.at("WHEN") ? "CASE" : "CASE OF", {});
  const bool has_operand = choice.text == "CASE OF";
  if (has_operand) choice.arguments.push_back(parse_expression(cursor));
  cursor.expect("WHEN");
  do {
    std::vector<Expr> values;
    do values.push_back(parse_expression(cursor));
    while (has_operand && cursor.skip(","));
    cursor.expect("THEN");
    Expr result = parse_expression(cursor);
    cursor.count_copies(result, values.size() - 1);  // WHEN 1, 2 THEN result copies the result
    for (std::size_t i = 0; i + 1 < values.size(); ++i) choice.arguments.insert(choice.arguments.end(), {values[i], result});
    choice.arguments.push_back(std::move(values.back()));
    choice.arguments.push_back(std::move(result));
  } while (cursor.accept("WHEN"));
  choice.arguments.push_back(cursor.accept("ELSE") ? parse_expression(cursor) : Expr{.location = cursor.location()});
  cursor.expect("END");
  return choice;
}

Expr parse_parenthesized(TokenCursor& cursor) {
  if (cursor.at_subquery()) return {.kind = Expr::Kind::Subquery, .query = parse_subquery(cursor)};
  cursor.take();
  Expr row = operation("ROW", {});
  row.arguments = parse_expressions(cursor);
  cursor.expect(")");
  const bool qualified = at_unit(cursor, 0) && cursor.at(unit_named(cursor.peek()));
  if (row.arguments.size() > 1) return row;
  Expr& inner = row.arguments.front();
  if (!qualified || !inner.is_call("-") || inner.arguments.size() != 2) return std::move(inner);
  inner.text = "TIME SPAN";
  inner.arguments.push_back(parse_interval_unit(cursor));
  if (at_end_of_range(cursor, inner.arguments.back().text) && cursor.skip("TO")) parse_interval_unit(cursor);
  return std::move(inner);
}

/// `{d '2025-05-06'}`, `{fn ABS(x)}`
Expr parse_jdbc_escape(TokenCursor& cursor) {
  const Location location = cursor.location();
  const std::string_view word = cursor.one_of({"D", "T", "TS", "FN"});
  Expr inner = word == "FN" ? parse_expression(cursor) : Expr{.kind = Expr::Kind::Typed, .text = cursor.text("a time").text};
  if (word != "FN")
    inner.type = std::make_shared<const TypeName>(TypeName{location, word == "D" ? "DATE" : word == "T" ? "TIME" : "TIMESTAMP"});
  cursor.expect("}");
  return inner;
}

Expr parse_decimal_text(TokenCursor& cursor) {
  cursor.take();
  Name digits = cursor.text("a number");
  if (digits.text.starts_with('+')) digits.text.erase(0, 1);
  if (digits.text.find('.') == std::string::npos) digits.text += '.';
  const std::string_view number = std::string_view(digits.text).substr(digits.text.starts_with('-') ? 1 : 0);
  if (number.size() < 2 || number.find_first_not_of("0123456789.") != std::string::npos || number.find('.') != number.rfind('.')) {
    throw SqlError(digits.location, "this is not a valid decimal number");
  }
  return {.kind = Expr::Kind::Number, .text = std::move(digits.text)};
}

Expr parse_bytes(TokenCursor& cursor) {
  Expr bytes{.kind = Expr::Kind::Bytes, .text = cursor.take().text};
  if (cursor.at(Token::Kind::Text)) cursor.refuse("a binary literal that continues in a second literal; concatenate them with ||");
  return bytes;
}

Expr parse_collection(TokenCursor& cursor) {
  Expr collection = operation(in_capitals(cursor.take().text), {});
  cursor.take();
  if (!cursor.at("]")) collection.arguments = parse_expressions(cursor);
  cursor.expect("]");
  return collection;
}

Expr parse_named(TokenCursor& cursor) {
  constexpr std::array<std::string_view, 5> kWithoutParentheses = {"CURRENT_TIMESTAMP", "CURRENT_DATE", "CURRENT_TIME", "LOCALTIME",
                                                                   "LOCALTIMESTAMP"};
  const bool is_call = std::ranges::any_of(kWithoutParentheses, [&](std::string_view word) { return cursor.at(word); });
  Path path = cursor.path("a value");
  if (cursor.at("(")) return parse_call(cursor, std::move(path));
  if (is_call && path.size() == 1) return {.kind = Expr::Kind::Call, .text = in_capitals(path[0].text), .path = std::move(path)};
  return {.kind = Expr::Kind::Name, .path = std::move(path)};
}

Expr parse_primary_words(TokenCursor& cursor) {
  using Kind = Expr::Kind;
  if (auto primary = cursor.is_postgres() ? parse_postgres_primary(cursor) : std::nullopt) return std::move(*primary);
  if (cursor.at(Token::Kind::Number)) return {.kind = Kind::Number, .text = cursor.take().text};
  if (cursor.at(Token::Kind::Bytes)) return parse_bytes(cursor);
  if (cursor.at(Token::Kind::Text)) return {.kind = Kind::Text, .text = cursor.text("a string").text};
  if (cursor.skip("{")) return parse_jdbc_escape(cursor);
  if (cursor.at("DECIMAL") && cursor.at(Token::Kind::Text, 1)) return parse_decimal_text(cursor);
  if (cursor.at("(")) return parse_parenthesized(cursor);
  if (cursor.skip("NULL")) return {};
  if (cursor.grammar() != Grammar::Postgres && cursor.skip("UNKNOWN")) {
    Expr unknown = operation("CAST", {}, Expr{.location = cursor.location()});
    unknown.type = std::make_shared<const TypeName>(TypeName{.location = cursor.location(), .name = "BOOLEAN"});
    return unknown;
  }
  if (cursor.at("TRUE") || cursor.at("FALSE")) return {.kind = Kind::Boolean, .text = in_capitals(cursor.take().text)};
  if (cursor.skip("CASE")) return parse_case(cursor);
  if (at_interval(cursor)) return parse_interval(cursor);
  if (at_typed_text(cursor)) {
    auto type = std::make_shared<const TypeName>(parse_type(cursor));
    return {.kind = Kind::Typed, .text = cursor.take().text, .type = std::move(type)};
  }
  if (cursor.at("EXISTS (")) {
    cursor.take();
    return {.kind = Kind::Exists, .query = parse_subquery(cursor)};
  }
  if (cursor.at("ARRAY [") || cursor.at("MAP [")) return parse_collection(cursor);
  if (cursor.at("FINAL") || cursor.at("RUNNING")) {
    if (cursor.at_name(1) && !ends_item(cursor.peek(1).text) && (cursor.at("(", 2) || cursor.at(".", 2))) {
      const std::string word = in_capitals(cursor.take().text);
      return operation(word, {}, parse_expression(cursor, Binding::Suffix));
    }
  }
  if (cursor.at("MULTISET [") && cursor.at(",", 3)) cursor.refuse("MULTISET[...]; COLLECT makes a multiset");
  if (cursor.at("CONVERT (") && cursor.at("USING", 3)) cursor.refuse("CONVERT(... USING ...); ENCODE and DECODE change character sets");
  if (cursor.at("?")) cursor.refuse("parameters written as ?; write ${NAME} and give --NAME VALUE");
  if (!cursor.at_name()) cursor.fail("a value");
  return parse_named(cursor);
}

}  // namespace

bool at_unit(const TokenCursor& cursor, std::size_t ahead) { return !unit_named(cursor.peek(ahead)).empty(); }

Expr parse_unit(TokenCursor& cursor) {
  const bool is_quoted = cursor.is_postgres() && cursor.at(Token::Kind::Text);
  const std::string_view unit = unit_named(is_quoted ? Token{Token::Kind::Word, cursor.peek().text} : cursor.peek());
  if (unit.empty()) cursor.fail("a unit of time such as SECOND, MINUTE, HOUR or DAY");
  return symbol(unit, cursor.take().location);
}

Expr parse_primary(TokenCursor& cursor) {
  const Location first = cursor.location();
  Expr primary = parse_primary_words(cursor);
  primary.location = cursor.since(first);
  return primary;
}

}  // namespace weir::sql::syntax
