#include <weir/sql/postgres_grammar.hpp>

#include <algorithm>
#include <array>

#include <weir/base/text_input.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/sql/postgres_interval.hpp>
#include <weir/sql/postgres_rewrites.hpp>
#include <weir/sql/postgres_types.hpp>

namespace weir::sql::syntax {
namespace {

bool is_among_words(const std::string& word, std::string_view words) { return words.find(' ' + word + ' ') != std::string_view::npos; }

/// An interval of one unit is the same as Weir's literal, which the legacy dialect needs.
Expr interval_of_text(const Name& text) {
  TextInput in{text.text};
  const std::string count(in.digits());
  const std::string unit = in_capitals(time_unit_named(ascii::trimmed(in.rest)));
  if (!count.empty() && is_among_words(unit, " SECOND MINUTE HOUR DAY WEEK MONTH YEAR "))
    return {.kind = Expr::Kind::Interval, .text = count, .arguments = {symbol(unit, text.location)}};
  return cast_of({.kind = Expr::Kind::Text, .location = text.location, .text = text.text}, type_name_of(oids::kInterval));
}

/// In the legacy dialect, the last word of `interval '1 day' day` is an alias.
bool at_interval_text(const TokenCursor& cursor) {
  if (!cursor.at("INTERVAL") || !cursor.at(Token::Kind::Text, 1)) return false;
  return !at_unit(cursor, 2) || (cursor.grammar() == Grammar::LegacyPostgres && std::ranges::any_of(cursor.peek(1).text, ascii::is_letter));
}

bool at_postgres_typed_text(const TokenCursor& cursor) {
  if (cursor.at("TIMESTAMP WITH TIME ZONE") || cursor.at("WITHOUT TIME ZONE", 1) || cursor.at("DOUBLE PRECISION")) return true;
  if (!cursor.at(Token::Kind::Word) || !cursor.at(Token::Kind::Text, 1)) return false;
  const std::string name = ascii::lowercase(cursor.peek().text);
  if (cursor.grammar() == Grammar::LegacyPostgres && is_among_words(name, " date time timestamp decimal ")) return false;
  return name != "interval" && postgres_type_named(name);
}

/// The operators that bind like `||`. A shift is two tokens, since `>>` also ends a nested type.
std::string take_other_operator(TokenCursor& cursor) {
  if (cursor.skip("< <")) return "<<";
  if (cursor.skip("> >")) return ">>";
  const bool is_operator = cursor.at(Token::Kind::Symbol) &&
                           is_among_words(cursor.peek().text, " ~ ~* !~ !~* ~~ ~~* !~~ !~~* -> ->> #> #>> @> <@ && & | # ? ?| ?& ^@ ");
  if (is_operator) return cursor.take().text;
  const std::size_t like = cursor.at("NOT") ? 1 : 0;
  if ((!cursor.at("LIKE", like) && !cursor.at("ILIKE", like)) || (!cursor.at("ANY (", like + 1) && !cursor.at("ALL (", like + 1)))
    return "";
  const std::string name = cursor.skip("NOT") ? "!~~" : "~~";
  return equal_but_for_case(cursor.take().text, "LIKE") ? name : name + '*';
}

/// `[index]` or `[first:last]`, after the bracket.
Expr parse_subscript(TokenCursor& cursor, Expr array) {
  Expr item = operation("ITEM", {}, std::move(array));
  item.arguments.push_back(cursor.at(":") ? number_of(1, cursor.location()) : parse_expression(cursor));
  if (cursor.skip(":")) {
    item.text = "$SLICE";
    item.arguments.push_back(cursor.at("]") ? number_of(rows::kAnyLength, cursor.location()) : parse_expression(cursor));
  }
  cursor.expect("]");
  return item;
}

void parse_collation(TokenCursor& cursor) {
  const Name name = cursor.path("a collation").back();
  if (!is_among_words(ascii::lowercase(name.text), " default c posix ucs_basic c.utf8 c.utf-8 "))
    throw SqlError(sqlstate::kFeatureNotSupported, name.location,
                   "Weir does not support the collation " + name.text + "; strings are ordered by code point");
}

}  // namespace

std::optional<Expr> parse_postgres_primary(TokenCursor& cursor) {
  if (cursor.skip("~")) return operation("~", {}, parse_expression(cursor, Binding::Sum));
  if (!cursor.at(Token::Kind::Word)) return std::nullopt;
  if (parameter_number(cursor.peek())) return Expr{.kind = Expr::Kind::Parameter, .text = cursor.take().text.substr(1)};
  if (at_interval_text(cursor)) {
    cursor.take();
    return interval_of_text(cursor.text("an interval"));
  }
  if (at_postgres_typed_text(cursor)) {
    TypeName type = parse_type(cursor);
    return cast_of({.kind = Expr::Kind::Text, .location = cursor.location(), .text = cursor.text("a string").text}, std::move(type));
  }
  if (cursor.at("ARRAY (") && cursor.at_query(2)) {
    cursor.take();
    return array_of_query(*parse_subquery(cursor));
  }
  const std::string name = in_capitals(cursor.peek().text);
  if (cursor.at("(", 1) || !is_among_words(name, " CURRENT_USER SESSION_USER CURRENT_ROLE CURRENT_SCHEMA CURRENT_CATALOG "))
    return std::nullopt;
  return Expr{.kind = Expr::Kind::Call, .text = name, .path = {cursor.any_name("a function")}};
}

bool parse_postgres_infix(TokenCursor& cursor, Expr& left, Binding loosest) {
  const Location first = left.location;
  if (cursor.skip("[")) {
    left = parse_subscript(cursor, std::move(left));
  } else if (cursor.at_name(1) && cursor.skip("COLLATE")) {
    parse_collation(cursor);
  } else if (loosest <= Binding::Power && cursor.skip("AT TIME ZONE")) {
    left = operation("TIMEZONE", {}, parse_expression(cursor, Binding::Sign), std::move(left));
    left.path = {{"timezone", first}};
  } else if (loosest <= Binding::Power && cursor.skip("^")) {
    left = operation("^", {}, std::move(left), parse_expression(cursor, Binding::Sign));
  } else if (loosest <= Binding::Comparison && (cursor.at("ISNULL") || cursor.at("NOTNULL"))) {
    left = operation("IS NULL", first, std::move(left));
    if (equal_but_for_case(cursor.take().text, "NOTNULL")) left = operation("NOT", {}, std::move(left));
  } else if (std::string name = loosest <= Binding::Concatenation ? take_other_operator(cursor) : ""; !name.empty()) {
    if (cursor.at("ANY (") || cursor.at("ALL (")) name += ' ' + in_capitals(cursor.take().text);
    left = operation(name, {}, std::move(left), parse_expression(cursor, Binding::Sum));
  } else {
    return false;
  }
  cursor.add_link();
  left.location = cursor.since(first);
  return true;
}

std::optional<TypeName> parse_postgres_type(TokenCursor& cursor) {
  if (equal_but_for_case(cursor.peek().text, "pg_catalog") && cursor.at(".", 1)) cursor.go_to(cursor.position() + 2);
  const std::string name = ascii::lowercase(cursor.peek().text);
  const bool is_weirs =
      is_among_words(name, " char character varchar numeric decimal time timestamp ") || (name == "interval" && at_unit(cursor, 1));
  const std::optional<Oid> oid = postgres_type_named(name);
  if (!oid || !cursor.at_name() || (is_weirs && cursor.at(Token::Kind::Word))) return std::nullopt;
  cursor.take();
  return type_name_of(*oid);
}

}  // namespace weir::sql::syntax
