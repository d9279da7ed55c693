// Parses type names, and normalizes synonyms to one name.
#include <weir/sql/grammar.hpp>
#include <weir/sql/postgres_grammar.hpp>

#include <array>
#include <utility>

namespace weir::sql::syntax {
namespace {

struct TypeSynonym {
  std::string_view phrase;
  std::string_view name = phrase;
};

// A phrase must come before any shorter phrase that is its prefix.
constexpr std::array<TypeSynonym, 32> kTypeSynonyms = {{
    {"STRING"},
    {"VARCHAR"},
    {"BIGINT"},
    {"INT"},
    {"INTEGER", "INT"},
    {"SMALLINT"},
    {"TINYINT"},
    {"BOOLEAN"},
    {"DOUBLE PRECISION", "DOUBLE"},
    {"DOUBLE"},
    {"FLOAT"},
    {"REAL", "FLOAT"},
    {"DECIMAL"},
    {"DEC", "DECIMAL"},
    {"NUMERIC", "DECIMAL"},
    {"CHAR VARYING", "VARCHAR"},
    {"CHARACTER VARYING", "VARCHAR"},
    {"CHAR"},
    {"CHARACTER", "CHAR"},
    {"BINARY VARYING", "VARBINARY"},
    {"BINARY"},
    {"VARBINARY"},
    {"BYTES"},
    {"DATE"},
    {"TIME"},
    {"TIMESTAMP"},
    {"TIMESTAMP_LTZ"},
    {"ROW"},
    {"ARRAY"},
    {"MAP"},
    {"MULTISET"},
    {"NULL"},
}};

std::string parse_type_word(TokenCursor& cursor) {
  for (const TypeSynonym& spelling : kTypeSynonyms) {
    if (cursor.skip(spelling.phrase)) return std::string(spelling.name);
  }
  for (const char* lacking : {"RAW", "VARIANT", "STRUCTURED", "DESCRIPTOR", "BITMAP"}) {
    if (cursor.at(lacking)) cursor.refuse("the type " + std::string(lacking));
  }
  if (!cursor.at(Token::Kind::Word) || is_reserved(cursor.peek().text)) cursor.fail("a type");
  std::vector<std::string> known;
  known.reserve(kTypeSynonyms.size());
  for (const TypeSynonym& spelling : kTypeSynonyms) known.emplace_back(spelling.phrase);
  throw SqlError(sqlstate::kUndefinedObject, cursor.location(),
                 "there is no type '" + cursor.peek().text + "'" + did_you_mean(in_capitals(cursor.peek().text), known));
}

void parse_type_numbers(TokenCursor& cursor, TypeName& type) {
  if (!cursor.skip("(")) return;
  do type.numbers.push_back(cursor.whole_number("an integer"));
  while (cursor.accept(","));
  cursor.expect(")");
}

void parse_row_fields(TokenCursor& cursor, TypeName& row) {
  if (cursor.skip("<>")) return;
  const std::string_view closing = cursor.one_of({"<", "("}) == "<" ? ">" : ")";
  do {
    row.fields.push_back(cursor.any_name("a field name"));
    row.children.push_back(parse_type(cursor));
    if (cursor.skip("COMMENT") || cursor.at(Token::Kind::Text)) cursor.text("a comment");
  } while (cursor.accept(","));
  cursor.expect(closing);
}

TypeName parse_interval_type(TokenCursor& cursor) {
  TypeName type;
  do {
    const std::string unit = parse_unit(cursor).text;
    type.name = unit == "YEAR" || unit == "QUARTER" || unit == "MONTH" ? "INTERVAL MONTH" : "INTERVAL SECOND";
    parse_type_numbers(cursor, type);
  } while (cursor.skip("TO"));
  type.numbers.clear();
  return type;
}

TypeName parse_plain_type(TokenCursor& cursor) {
  if (std::optional<TypeName> type = cursor.is_postgres() ? parse_postgres_type(cursor) : std::nullopt) {
    parse_type_numbers(cursor, *type);
    return std::move(*type);
  }
  if (cursor.skip("INTERVAL")) return parse_interval_type(cursor);
  TypeName type{.name = parse_type_word(cursor)};
  if (type.name == "ROW") {
    parse_row_fields(cursor, type);
  } else if (type.name == "ARRAY" || type.name == "MULTISET" || type.name == "MAP") {
    cursor.expect("<");
    type.children.push_back(parse_type(cursor));
    if (type.name == "MAP") {
      cursor.expect(",");
      type.children.push_back(parse_type(cursor));
    }
    cursor.expect(">");
  } else {
    parse_type_numbers(cursor, type);
  }
  if (type.name == "TIMESTAMP" && (cursor.skip("WITH LOCAL TIME ZONE") || (cursor.is_postgres() && cursor.skip("WITH TIME ZONE"))))
    type.name = "TIMESTAMP_LTZ";
  if (type.name == "TIMESTAMP" || type.name == "TIME") cursor.skip("WITHOUT TIME ZONE");
  if (cursor.at("WITH TIME ZONE")) cursor.refuse("types WITH TIME ZONE; use TIMESTAMP_LTZ for an instant");
  return type;
}

}  // namespace

TypeName parse_type(TokenCursor& cursor) {
  const TokenCursor::Level level(cursor);
  const Location first = cursor.location();
  TypeName type = parse_plain_type(cursor);
  for (;;) {
    // In JSON_VALUE's `RETURNING INT NULL ON EMPTY`, the NULL is not part of the type.
    if (cursor.skip("NOT NULL")) type.not_null = true;
    else if (!cursor.at("ON", 1)) cursor.skip("NULL");
    type.location = cursor.since(first);
    const bool has_brackets = cursor.is_postgres() && cursor.skip("[ ]");
    if (!has_brackets && !cursor.at("ARRAY") && !cursor.at("MULTISET")) return type;
    cursor.add_link();
    TypeName collection{.name = has_brackets ? "ARRAY" : in_capitals(cursor.take().text)};
    collection.children.push_back(std::move(type));
    type = std::move(collection);
  }
}

}  // namespace weir::sql::syntax
