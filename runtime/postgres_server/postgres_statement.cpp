#include <weir/shell/postgres_statement.hpp>

#include <algorithm>

#include <weir/encoding/ascii.hpp>
#include <weir/encoding/utf8.hpp>
#include <weir/shell/postgres_error.hpp>
#include <weir/sql/postgres_output.hpp>
#include <weir/sql/token_cursor.hpp>

namespace weir::shell {
namespace {

constexpr std::size_t kMostParameters = 65'535;  // the protocol counts them in two bytes

class PostgresStatementParser {
 public:
  explicit PostgresStatementParser(sql::TokenCursor& cursor) : cursor_(cursor) {}

  PostgresStatement parse() && {
    statement_.tag = sql::in_capitals(cursor_.peek().text);
    if (cursor_.at_query() || at_one_of({"(", "SUBSCRIBE"})) take_text(Kind::Query);
    else if (at_one_of({"CREATE", "ALTER", "DROP", "INSERT", "DESCRIBE", "DESC"})) take_text(Kind::Weir);
    else if (!parse_transaction_control() && !parse_setting_statement() && !parse_named_statement()) refuse();
    if (!at_end()) cursor_.fail("the end of the statement");
    return std::move(statement_);
  }

 private:
  using Kind = PostgresStatement::Kind;
  using TokenKind = sql::Token::Kind;

  bool at_end(std::size_t ahead = 0) const { return cursor_.at(";", ahead) || cursor_.at(TokenKind::End, ahead); }
  bool at_one_of(std::initializer_list<std::string_view> words) const {
    return std::ranges::any_of(words, [&](std::string_view word) { return cursor_.at(word); });
  }
  bool skip_one_of(std::initializer_list<std::string_view> words) {
    return std::ranges::any_of(words, [&](std::string_view word) { return cursor_.skip(word); });
  }
  /// Consumes one of the phrases that begin a kind of statement.
  bool begins(Kind kind, std::initializer_list<std::string_view> phrases) {
    if (!skip_one_of(phrases)) return false;
    statement_.kind = kind;
    return true;
  }
  void take_name() { statement_.name = cursor_.any_name("a name").text; }

  std::size_t tokens_left() const {
    std::size_t count = 0;
    while (!at_end(count)) ++count;
    return count;
  }

  /// Consumes tokens, and returns them as they were written.
  std::string take_source(std::size_t tokens) {
    if (tokens == 0) cursor_.fail("a query");
    const sql::Location first = cursor_.location();
    for (; tokens > 0; --tokens) {
      const std::size_t number = sql::parameter_number(cursor_.take()).value_or(0);
      if (number > kMostParameters) throw PostgresFailure("54000", "a statement can have at most 65535 parameters");
      statement_.types.resize(std::max(statement_.types.size(), number));
    }
    return first.script->text().substr(first.begin, cursor_.since(first).end - first.begin);
  }

  std::string take_parenthesized() {
    const std::size_t tokens = std::max<std::size_t>(cursor_.after(0), 2) - 2;
    cursor_.expect("(");
    std::string text = take_source(tokens);
    cursor_.expect(")");
    return text;
  }

  void take_text(Kind kind) {
    statement_.kind = kind;
    statement_.text = take_source(tokens_left());
  }

  [[noreturn]] void refuse() const {
    if (at_one_of({"UPDATE", "DELETE", "MERGE", "TRUNCATE", "GRANT", "REVOKE", "COMMENT", "EXPLAIN", "ANALYZE", "VACUUM", "REFRESH",
                   "LISTEN", "NOTIFY", "LOCK", "DO", "CALL"}))
      cursor_.refuse(statement_.tag + " on the PostgreSQL port");
    cursor_.fail("a statement");
  }

  bool parse_transaction_control() {
    if (begins(Kind::Savepoint, {"SAVEPOINT"}) || begins(Kind::Release, {"RELEASE SAVEPOINT", "RELEASE"})) {
      take_name();
      return true;
    }
    if (begins(Kind::Begin, {"BEGIN", "START"})) statement_.tag = "BEGIN";
    else if (begins(Kind::Commit, {"COMMIT", "END"})) statement_.tag = "COMMIT";
    else if (begins(Kind::Rollback, {"ROLLBACK", "ABORT"})) statement_.tag = "ROLLBACK";
    else return false;
    skip_one_of({"WORK", "TRANSACTION"});
    if (statement_.kind == Kind::Begin) parse_transaction_modes("transaction_");
    if (statement_.kind == Kind::Rollback && begins(Kind::RollbackTo, {"TO SAVEPOINT", "TO"})) take_name();
    if (!cursor_.skip("AND NO CHAIN") && cursor_.at("AND CHAIN")) cursor_.refuse("AND CHAIN");
    return true;
  }

  void parse_transaction_modes(const std::string& prefix) {
    while (!at_end()) {
      if (cursor_.at("READ"))
        statement_.assignments.push_back({prefix + "read_only", cursor_.at("ONLY", 1) ? "on" : "off", !prefix.starts_with("default")});
      if (skip_one_of({",", "READ ONLY", "READ WRITE", "DEFERRABLE", "NOT DEFERRABLE"})) continue;
      if (cursor_.at("SNAPSHOT")) cursor_.refuse("exported snapshots");
      cursor_.expect("ISOLATION LEVEL");
      const std::string_view level = cursor_.one_of({"READ COMMITTED", "READ UNCOMMITTED", "REPEATABLE READ", "SERIALIZABLE"});
      statement_.assignments.push_back({prefix + "isolation", std::string(level)});
    }
  }

  std::string take_setting_name() {
    if (cursor_.skip("TIME ZONE")) return "timezone";
    if (cursor_.skip("SCHEMA")) return "search_path";
    if (cursor_.skip("NAMES")) return "client_encoding";
    if (cursor_.skip("TRANSACTION ISOLATION LEVEL")) return "transaction_isolation";
    if (skip_one_of({"SESSION AUTHORIZATION", "AUTHORIZATION", "ROLE"})) return "session_authorization";
    std::string name = cursor_.at(TokenKind::Text) ? cursor_.take().text : cursor_.any_name("the name of a setting").text;
    while (cursor_.skip(".")) name += '.' + cursor_.any_name("a name").text;
    return ascii::lowercase(name);
  }

  void parse_set() {
    const bool is_local = !cursor_.skip("SESSION") && cursor_.skip("LOCAL");
    if (cursor_.skip("TRANSACTION")) return parse_transaction_modes("transaction_");
    if (cursor_.skip("CHARACTERISTICS AS TRANSACTION")) return parse_transaction_modes("default_transaction_");
    sql::PostgresAssignment& assignment = statement_.assignments.emplace_back();
    assignment = {take_setting_name(), std::nullopt, is_local};
    skip_one_of({"TO", "="});
    if (cursor_.skip("DEFAULT") || (assignment.name == "timezone" && cursor_.skip("LOCAL"))) return;
    if (assignment.name == "session_authorization" && cursor_.skip("NONE")) return;
    if (at_end()) cursor_.fail("a value");
    std::string value;
    if (assignment.name == "timezone" && cursor_.skip("INTERVAL")) {  // it is east of Greenwich, and a POSIX offset is west
      value = cursor_.text("an offset from UTC").text;
      value.replace(0, value.find_first_not_of("+-"), value.starts_with('-') ? "UTC+" : "UTC-");
      skip_one_of({"HOUR TO MINUTE", "HOUR"});
    }
    while (!at_end()) {
      const bool is_schema = assignment.name == "search_path" && cursor_.at(TokenKind::QuotedName);
      value += cursor_.skip(",") ? ", " : is_schema ? sql::postgres_identifier(cursor_.take().text) : cursor_.take().text;
    }
    assignment.value = std::move(value);
  }

  bool parse_setting_statement() {
    if (begins(Kind::Set, {"SET"})) {
      parse_set();
    } else if (begins(Kind::Set, {"RESET"})) {
      statement_.assignments.push_back({take_setting_name()});
    } else if (begins(Kind::Discard, {"DISCARD ALL"})) {
      statement_.tag = "DISCARD ALL";
    } else if (begins(Kind::Set, {"DISCARD", "UNLISTEN"})) {
      if (!cursor_.skip("*")) take_name();
    } else if (begins(Kind::Query, {"SHOW ALL"})) {
      statement_.text = "SELECT name, setting, short_desc AS description FROM pg_catalog.pg_settings ORDER BY lower(name)";
    } else if (at_one_of({"SHOW TABLES", "SHOW VIEWS", "SHOW MATERIALIZED", "SHOW COLUMNS", "SHOW CREATE", "SHOW FUNCTIONS", "SHOW USER",
                          "SHOW SECRETS", "SHOW DEPENDENCIES", "SHOW MODELS"})) {
      take_text(Kind::Weir);
    } else if (begins(Kind::Show, {"SHOW"})) {
      statement_.name = take_setting_name();
    }
    return statement_.kind != Kind::Empty;
  }

  /// The statements of cursors and prepared statements, and COPY.
  bool parse_named_statement() {
    if (cursor_.skip("DECLARE")) {
      parse_declare();
    } else if (begins(Kind::Fetch, {"FETCH"}) || begins(Kind::Move, {"MOVE"})) {
      parse_fetch();
    } else if (begins(Kind::Close, {"CLOSE"}) || begins(Kind::Deallocate, {"DEALLOCATE PREPARE", "DEALLOCATE"})) {
      if (statement_.kind == Kind::Close) statement_.tag += " CURSOR";
      if (cursor_.skip("ALL")) statement_.tag += " ALL";
      else take_name();
    } else if (begins(Kind::Copy, {"COPY"})) {
      parse_copy();
    } else if (cursor_.skip("PREPARE")) {
      parse_prepare();
    } else if (begins(Kind::Execute, {"EXECUTE"})) {
      take_name();
      if (cursor_.at("(")) statement_.text = "SELECT " + take_parenthesized();
    }
    return statement_.kind != Kind::Empty;
  }

  void parse_declare() {
    statement_.tag += " CURSOR";
    take_name();
    while (!cursor_.accept("CURSOR")) {
      if (cursor_.one_of({"BINARY", "INSENSITIVE", "ASENSITIVE", "NO SCROLL", "SCROLL"}) == "BINARY") statement_.is_binary = true;
    }
    statement_.holds = !cursor_.skip("WITHOUT HOLD") && cursor_.skip("WITH HOLD");
    cursor_.expect("FOR");
    take_text(Kind::Declare);
  }

  void parse_fetch() {
    if (!at_end(1)) skip_one_of({"NEXT", "FORWARD"});
    if (cursor_.skip("ALL")) statement_.count = kAllRows;
    else if (cursor_.at(TokenKind::Number)) statement_.count = cursor_.whole_number("a number of rows");
    if (!at_end(1) && at_one_of({"-", "PRIOR", "FIRST", "LAST", "BACKWARD", "ABSOLUTE", "RELATIVE"}))
      cursor_.refuse("this direction; a cursor can only move forward");
    skip_one_of({"FROM", "IN"});
    take_name();
  }

  void parse_prepare() {
    take_name();
    for (bool more = cursor_.skip("("); more; more = cursor_.one_of({",", ")"}) == ",") {
      std::string name = cursor_.any_name("a type").text;
      while (cursor_.at(TokenKind::Word)) name += ' ' + cursor_.take().text;
      if (cursor_.at("(")) take_parenthesized();
      const std::optional<sql::Oid> type = sql::postgres_type_named(cursor_.skip("[ ]") ? name + "[]" : name);
      if (!type) throw PostgresFailure("42704", "there is no type '" + name + "'");
      statement_.types.push_back(*type);
    }
    cursor_.expect("AS");
    take_text(Kind::Prepare);
    std::swap(statement_.types, statement_.declared_types);
  }

  void parse_copy() {
    if (cursor_.at("(")) {
      statement_.text = take_parenthesized();
    } else {
      std::size_t tokens = 1;
      while (cursor_.at(".", tokens)) tokens += 2;
      const std::string view = take_source(tokens);
      statement_.text = "SELECT " + (cursor_.at("(") ? take_parenthesized() : "*") + " FROM " + view;
    }
    if (cursor_.at("FROM")) cursor_.refuse("COPY FROM; a view gets its rows from its job");
    cursor_.expect("TO");
    if (!cursor_.skip("STDOUT")) cursor_.refuse("COPY to a file or a program on the server; use COPY TO STDOUT, or psql's \\copy");
    statement_.copy = parse_copy_options(cursor_);
  }

  sql::TokenCursor& cursor_;
  PostgresStatement statement_;
};

}  // namespace

std::vector<PostgresStatement> parse_postgres_statements(const std::string& text) try {
  if (!is_utf8(text)) throw PostgresFailure("22021", "the statement is not valid UTF-8");
  sql::ScriptText script("query", text, sql::Grammar::Postgres);
  sql::TokenCursor cursor(sql::tokens_of(script, {}));
  std::vector<PostgresStatement> statements;
  for (std::size_t parameters = 0; !cursor.at(sql::Token::Kind::End);) {
    if (cursor.skip(";")) continue;
    const PostgresStatement& statement = statements.emplace_back(PostgresStatementParser(cursor).parse());
    parameters += statement.types.size() + statement.declared_types.size();
    if (parameters > kMostParameters) throw PostgresFailure("54000", "the statements of a message can have at most 65535 parameters");
  }
  return statements;
} catch (const sql::SqlError& error) {
  throw PostgresFailure(error.state().code, error.message(), error.details());
}

}  // namespace weir::shell
