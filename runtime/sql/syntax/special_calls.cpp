// Functions with keywords among their arguments. syntax.hpp lists the arguments that each gets.
#include <weir/sql/grammar.hpp>

#include <algorithm>
#include <array>
#include <utility>

namespace weir::sql::syntax {
namespace {

void add_argument(TokenCursor& cursor, Expr& call, Binding loosest = Binding::Or) {
  call.arguments.push_back(parse_expression(cursor, loosest));
}

/// Parses an argument after `keyword`, or after a comma as in ordinary functions.
bool add_argument_after(TokenCursor& cursor, Expr& call, std::string_view keyword) {
  if (!cursor.accept(keyword) && !cursor.accept(",")) return false;
  add_argument(cursor, call);
  return true;
}

void parse_cast_arguments(TokenCursor& cursor, Expr& call) {
  add_argument(cursor, call);
  cursor.expect("AS");
  call.type = std::make_shared<const TypeName>(parse_type(cursor));
}

void parse_trim_arguments(TokenCursor& cursor, Expr& call) {
  const bool side = (cursor.at("BOTH") || cursor.at("LEADING") || cursor.at("TRAILING")) && !cursor.at(")", 1);
  call.arguments.push_back(symbol(side ? in_capitals(cursor.take().text) : "BOTH", call.location));
  if (!cursor.at("FROM")) add_argument(cursor, call);
  if (cursor.accept("FROM")) add_argument(cursor, call);
  if (call.arguments.size() == 2 && cursor.is_postgres() && cursor.skip(","))
    call.arguments.insert(call.arguments.begin() + 1, parse_expression(cursor));
  if (call.arguments.size() == 2)
    call.arguments.insert(call.arguments.begin() + 1, {.kind = Expr::Kind::Text, .location = call.location, .text = " "});
}

void parse_substring_arguments(TokenCursor& cursor, Expr& call) {
  add_argument(cursor, call);
  if (cursor.is_postgres() && cursor.at("FOR")) call.arguments.push_back({.kind = Expr::Kind::Number, .text = "1"});
  else if (!add_argument_after(cursor, call, "FROM")) cursor.fail();
  add_argument_after(cursor, call, "FOR");
}

void parse_position_arguments(TokenCursor& cursor, Expr& call) {
  add_argument(cursor, call, Binding::Concatenation);
  if (!add_argument_after(cursor, call, "IN")) cursor.fail();
  add_argument_after(cursor, call, "FROM");
}

void parse_overlay_arguments(TokenCursor& cursor, Expr& call) {
  add_argument(cursor, call);
  if (!add_argument_after(cursor, call, "PLACING") || !add_argument_after(cursor, call, "FROM")) cursor.fail();
  add_argument_after(cursor, call, "FOR");
}

void parse_extract_arguments(TokenCursor& cursor, Expr& call) {
  if (cursor.is_postgres() && in_capitals(cursor.peek().text).starts_with("TIMEZONE")) call.text = '$' + in_capitals(cursor.take().text);
  else call.arguments.push_back(parse_unit(cursor));
  if (!add_argument_after(cursor, call, "FROM")) cursor.fail();
}

void parse_rounding_arguments(TokenCursor& cursor, Expr& call) {
  if (call.text == "CEILING") call.text = "CEIL";
  add_argument(cursor, call);
  if (cursor.accept("TO")) call.arguments.push_back(parse_unit(cursor));
}

void parse_unit_and_times(TokenCursor& cursor, Expr& call) {
  call.arguments.push_back(parse_unit(cursor));
  for (int i = 0; i < 2; ++i) {
    cursor.expect(",");
    add_argument(cursor, call);
  }
}

void parse_json_and_path(TokenCursor& cursor, Expr& call) {
  add_argument(cursor, call);
  cursor.expect(",");
  add_argument(cursor, call);
  if (call.text != "JSON_EXISTS" && cursor.accept("RETURNING")) call.type = std::make_shared<const TypeName>(parse_type(cursor));
}

void parse_json_exists_arguments(TokenCursor& cursor, Expr& call) {
  parse_json_and_path(cursor, call);
  call.arguments.push_back(symbol("FALSE", call.location));
  if (cursor.at(")")) return;
  call.arguments.back().text = cursor.one_of({"TRUE", "FALSE", "UNKNOWN", "ERROR", ")"});
  cursor.expect("ON ERROR");
}

void parse_json_value_arguments(TokenCursor& cursor, Expr& call) {
  parse_json_and_path(cursor, call);
  for (int i = 0; i < 2; ++i) call.arguments.insert(call.arguments.end(), {symbol("NULL", call.location), Expr{.location = call.location}});
  while (!cursor.at(")")) {
    const std::string_view behaviour = cursor.one_of({"NULL", "ERROR", "DEFAULT", ")"});
    Expr fallback = behaviour == "DEFAULT" ? parse_expression(cursor) : Expr{.location = call.location};
    const std::size_t at = cursor.one_of({"ON EMPTY", "ON ERROR"}) == "ON EMPTY" ? 2 : 4;
    call.arguments[at].text = behaviour;
    call.arguments[at + 1] = std::move(fallback);
  }
}

void parse_json_query_arguments(TokenCursor& cursor, Expr& call) {
  parse_json_and_path(cursor, call);
  for (const char* unspecified : {"WITHOUT", "NULL", "NULL"}) call.arguments.push_back(symbol(unspecified, call.location));
  const bool with = cursor.accept("WITH");
  if (with) call.arguments[2].text = !cursor.accept("UNCONDITIONAL") && cursor.accept("CONDITIONAL") ? "CONDITIONAL" : "UNCONDITIONAL";
  if (with || cursor.accept("WITHOUT")) cursor.one_of({"ARRAY WRAPPER", "WRAPPER"});
  while (!cursor.at(")")) {
    const std::string_view behaviour = cursor.one_of({"NULL", "ERROR", "EMPTY ARRAY", "EMPTY OBJECT", ")"});
    call.arguments[cursor.one_of({"ON EMPTY", "ON ERROR"}) == "ON EMPTY" ? 3 : 4].text = behaviour;
  }
}

void parse_json_member(TokenCursor& cursor, Expr& call) {
  const bool key_is_name = cursor.at("VALUE", 1) || cursor.at(":", 1) || cursor.at(",", 1) || cursor.at(".", 1) || cursor.at("||", 1);
  if (!key_is_name) cursor.skip("KEY");
  add_argument(cursor, call);
  if (!cursor.skip(":") && !cursor.skip(",")) cursor.expect("VALUE");
  add_argument(cursor, call);
}

void parse_json_constructor_arguments(TokenCursor& cursor, Expr& call) {
  const bool object = call.text.starts_with("JSON_OBJECT");
  call.arguments.push_back(symbol(object ? "NULL" : "ABSENT", call.location));
  if (!cursor.at(")") && !cursor.at("ABSENT ON NULL") && !cursor.at("NULL ON NULL")) {
    do {
      if (object) parse_json_member(cursor, call);
      else add_argument(cursor, call);
    } while (cursor.accept(","));
  }
  if (cursor.at("FORMAT JSON")) cursor.refuse("FORMAT JSON; write JSON(text)");
  if (cursor.at("ORDER BY")) cursor.refuse("ORDER BY within an aggregate");
  if (cursor.accept("NULL ON NULL")) call.arguments[0].text = "NULL";
  else if (cursor.accept("ABSENT ON NULL")) call.arguments[0].text = "ABSENT";
}

struct SpecialCall {
  std::string_view name;
  void (*parse)(TokenCursor&, Expr&);
};

constexpr std::array<SpecialCall, 19> kSpecialCalls = {{
    {"CAST", parse_cast_arguments},
    {"TRY_CAST", parse_cast_arguments},
    {"TRIM", parse_trim_arguments},
    {"SUBSTRING", parse_substring_arguments},
    {"POSITION", parse_position_arguments},
    {"OVERLAY", parse_overlay_arguments},
    {"EXTRACT", parse_extract_arguments},
    {"FLOOR", parse_rounding_arguments},
    {"CEIL", parse_rounding_arguments},
    {"CEILING", parse_rounding_arguments},
    {"TIMESTAMPDIFF", parse_unit_and_times},
    {"TIMESTAMPADD", parse_unit_and_times},
    {"JSON_EXISTS", parse_json_exists_arguments},
    {"JSON_VALUE", parse_json_value_arguments},
    {"JSON_QUERY", parse_json_query_arguments},
    {"JSON_OBJECT", parse_json_constructor_arguments},
    {"JSON_OBJECTAGG", parse_json_constructor_arguments},
    {"JSON_ARRAY", parse_json_constructor_arguments},
    {"JSON_ARRAYAGG", parse_json_constructor_arguments},
}};

}  // namespace

bool parse_special_arguments(TokenCursor& cursor, Expr& call) {
  const auto* special = std::ranges::find(kSpecialCalls, call.text, &SpecialCall::name);
  if (special == kSpecialCalls.end()) return false;
  special->parse(cursor, call);
  return true;
}

}  // namespace weir::sql::syntax
