#include <weir/shell/catalog_command.hpp>

#include <weir/base/sql_states.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/sql/definition_plan.hpp>
#include <weir/sql/token_cursor.hpp>

namespace weir::shell {
namespace {

using CatalogVerb = CatalogCommand::Verb;

constexpr std::size_t kLongestCatalogStatement = std::size_t{256} << 10;  // bytes
constexpr std::size_t kLongestSecret = std::size_t{64} << 10;             // bytes; enough for a chain of certificates

/// Consumes the words that identify the statement.
std::optional<CatalogCommand> parse_catalog_verb(sql::TokenCursor& cursor) {
  using enum CatalogObject::Kind;
  if (cursor.skip("CREATE")) return CatalogCommand{.verb = CatalogVerb::Create, .or_replace = cursor.skip("OR REPLACE")};
  if (cursor.skip("ALTER")) return CatalogCommand{CatalogVerb::Alter};
  if (cursor.skip("DROP")) return CatalogCommand{CatalogVerb::Drop};
  if (cursor.skip("INSERT")) return CatalogCommand{CatalogVerb::Insert};
  if (cursor.skip("DESCRIBE") || cursor.skip("DESC") || cursor.skip("SHOW COLUMNS FROM")) return CatalogCommand{CatalogVerb::Describe};
  if (!cursor.skip("SHOW")) return std::nullopt;
  if (cursor.skip("CREATE")) return CatalogCommand{CatalogVerb::ShowCreate};
  if (cursor.skip("DEPENDENCIES")) return CatalogCommand{CatalogVerb::ListDependencies};
  if (cursor.skip("TABLES")) return CatalogCommand{CatalogVerb::List, Table};
  if (cursor.skip("MATERIALIZED VIEWS")) return CatalogCommand{CatalogVerb::List, MaterializedView};
  if (cursor.skip("FUNCTIONS") || cursor.skip("USER FUNCTIONS")) return CatalogCommand{CatalogVerb::List, Function};
  return cursor.skip("SECRETS") ? std::optional(CatalogCommand{CatalogVerb::List, Secret}) : std::nullopt;
}

CatalogObject::Kind parse_catalog_kind(sql::TokenCursor& cursor) {
  using enum CatalogObject::Kind;
  for (const CatalogObject::Kind kind : {Table, View, MaterializedView, Function, Secret}) {
    if (cursor.skip(sql::in_capitals(CatalogObject{kind}.noun()))) return kind;
  }
  if (cursor.skip("CATALOG")) {
    throw Failure(
        "Weir does not support storing a CATALOG on the cluster; submit a script that creates it, or store each of its tables with "
        "CREATE TABLE and 'connector' = 'iceberg' or 'jdbc'",
        sqlstate::kFeatureNotSupported);
  }
  throw Failure(
      "Weir does not support this kind of object in the catalog, which stores only TABLE, VIEW, MATERIALIZED VIEW, FUNCTION and SECRET; "
      "define temporary objects, models and databases in a script",
      sqlstate::kFeatureNotSupported);
}

void expect_end_of_command(sql::TokenCursor& cursor) {
  cursor.skip(";");
  if (!cursor.at(sql::Token::Kind::End)) cursor.fail("the end of the statement");
}

/// A syntax error would quote the value, wherever a typo has put it.
void parse_secret_value(sql::TokenCursor& cursor, CatalogCommand& command) {
  try {
    command.names = {sql::stored_name(cursor.path("a name")).text};
    cursor.expect("AS");
    command.value = cursor.text("a value").text;
    expect_end_of_command(cursor);
  } catch (const sql::SqlError&) {
    throw Failure("expected " + command.tag() + " name AS 'value'", sqlstate::kSyntaxError);
  }
  if (command.value.empty() || command.value.size() > kLongestSecret) throw Failure("a secret must have 1 byte to 64 KiB");
}

void parse_catalog_target(sql::TokenCursor& cursor, CatalogCommand& command) {
  const bool defines = command.verb == CatalogVerb::Create || command.verb == CatalogVerb::Alter;
  if (command.verb == CatalogVerb::Insert) cursor.one_of({"INTO", "OVERWRITE"});
  if (command.verb == CatalogVerb::Insert || command.verb == CatalogVerb::Describe) cursor.skip("TABLE");
  else command.kind = parse_catalog_kind(cursor);
  command.if_exists = cursor.skip(command.verb == CatalogVerb::Create ? "IF NOT EXISTS" : "IF EXISTS");
  if (defines && command.kind == CatalogObject::Kind::Secret) return parse_secret_value(cursor, command);
  do command.names.push_back(sql::stored_name(cursor.path("a name")).text);
  while (command.verb == CatalogVerb::Drop && cursor.accept(","));
  if (command.verb == CatalogVerb::Drop) command.cascade = !cursor.accept("RESTRICT") && cursor.accept("CASCADE");
  if (!defines && command.verb != CatalogVerb::Insert) expect_end_of_command(cursor);
}

}  // namespace

std::string CatalogCommand::tag() const {
  if (verb > Verb::Drop) return verb == Verb::Insert ? "INSERT" : "SHOW";
  return (verb == Verb::Create ? "CREATE " : verb == Verb::Alter ? "ALTER " : "DROP ") + sql::in_capitals(CatalogObject{kind}.noun());
}

std::optional<CatalogVerb> catalog_verb_of(std::string_view statement) {
  if (sql::equal_but_for_case(ascii::trimmed(statement, " \t\r\n").substr(0, 6), "SELECT")) return std::nullopt;  // the fast path
  sql::ScriptText text("statement", std::string(statement.substr(0, kLongestCatalogStatement)));
  sql::TokenCursor cursor(sql::tokens_of(text, {}));
  const std::optional<CatalogCommand> command = parse_catalog_verb(cursor);
  return command ? std::optional(command->verb) : std::nullopt;
}

CatalogCommand parse_catalog_command(std::string_view statement) {
  if (statement.size() > kLongestCatalogStatement) throw Failure("the statement exceeds the limit of 256 KiB");
  sql::ScriptText text("statement", std::string(statement));
  sql::TokenCursor cursor(sql::tokens_of(text, {}));
  std::optional<CatalogCommand> command = parse_catalog_verb(cursor);
  if (!command)
    throw Failure("expected CREATE, ALTER, DROP, INSERT, SHOW or DESCRIBE; send a query on its own, and submit a script with SET",
                  sqlstate::kSyntaxError);
  if (command->verb == CatalogVerb::List || command->verb == CatalogVerb::ListDependencies) {
    command->value = cursor.accept("LIKE") ? cursor.text("a pattern").text : "%";
    expect_end_of_command(cursor);
  } else {
    parse_catalog_target(cursor, *command);
  }
  return *std::move(command);
}

std::vector<std::string> catalog_statements_in(const std::string& text) {
  sql::ScriptText script("statements", text);
  std::vector<std::string> statements;
  std::size_t begin = std::string::npos;
  for (const sql::Token& token : sql::tokens_of(script, {})) {
    const bool is_last = token.kind == sql::Token::Kind::End;
    if (!is_last && (token.kind != sql::Token::Kind::Symbol || token.text != ";")) {
      begin = std::min<std::size_t>(begin, token.location.begin);
    } else if (begin != std::string::npos) {
      statements.push_back(text.substr(begin, is_last ? std::string::npos : token.location.begin - begin));
      begin = std::string::npos;
    }
  }
  return statements;
}

}  // namespace weir::shell
