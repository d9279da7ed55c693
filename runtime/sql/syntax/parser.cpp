#include <weir/sql/parser.hpp>

#include <array>
#include <utility>

#include <weir/sql/alternatives.hpp>
#include <weir/sql/error_recovery.hpp>
#include <weir/sql/grammar.hpp>
#include <weir/tables/option_tables.hpp>

namespace weir::sql {
namespace syntax {
namespace {

void parse_static_partition(TokenCursor& cursor, Statement& insert) {
  do {
    Name column = cursor.any_name("a column name");
    if (cursor.accept("=")) insert.partition.push_back({parse_expression(cursor), std::move(column)});
  } while (cursor.accept(","));
  cursor.expect(")");
}

Statement parse_insert(TokenCursor& cursor) {
  Statement insert{.kind = Statement::Kind::Insert, .location = cursor.location()};
  cursor.expect("INSERT");
  insert.overwrite = cursor.one_of({"INTO", "OVERWRITE"}) == "OVERWRITE";
  insert.location = cursor.since(insert.location);
  cursor.skip("TABLE");
  insert.name = cursor.path("a table");
  insert.hints = parse_hints(cursor);
  if (cursor.skip("PARTITION (")) parse_static_partition(cursor, insert);
  if (cursor.at("(") && !cursor.at("(", 1) && !cursor.at_query(1)) insert.columns = cursor.names("a column name");
  insert.query = parse_query(cursor);
  if (const Location clause = cursor.location(); cursor.skip("ON CONFLICT")) {
    cursor.expect("DO");
    insert.argument = {std::string(cursor.one_of({"NOTHING", "ERROR", "DEDUPLICATE"})), cursor.since(clause)};
  }
  return insert;
}

Statement parse_member_of_set(TokenCursor& cursor) {
  if (!cursor.at("CREATE DATABASE")) return parse_insert(cursor);
  Statement create{.location = cursor.take().location};
  parse_create(cursor, create);
  if (!create.is_mirror()) cursor.fail();
  return create;
}

Statement parse_statement_set(TokenCursor& cursor, const Location& first) {
  Statement set{.kind = Statement::Kind::StatementSet, .location = cursor.since(first)};
  do {
    set.statements.push_back(parse_member_of_set(cursor));
    if (!cursor.at("END")) cursor.expect(";");
    while (cursor.skip(";")) {}
  } while (!cursor.accept("END"));
  return set;
}

/// Parses a statement that can run or be explained: a query, an INSERT or a statement set. Returns nullopt at any other statement.
std::optional<Statement> parse_job_statement(TokenCursor& cursor) {
  const Location first = cursor.location();
  if (cursor.at("EXECUTE PLAN")) cursor.refuse("EXECUTE PLAN", "run the INSERT from which the plan was compiled");
  const bool execute = cursor.skip("EXECUTE");
  if (cursor.skip("STATEMENT") || cursor.skip("BEGIN")) {
    if (cursor.skip("STATEMENT SET")) cursor.expect(";");
    else cursor.expect("SET BEGIN");
    return parse_statement_set(cursor, first);
  }
  if (cursor.at("INSERT")) return parse_insert(cursor);
  if (cursor.at_query() || cursor.at("(")) return Statement{.location = first, .query = parse_query(cursor)};
  if (execute) cursor.one_of({"STATEMENT SET", "INSERT", "SELECT"});
  return std::nullopt;
}

/// CREATE TABLE ... AS, or REPLACE TABLE ... AS.
Statement parse_filled_table(TokenCursor& cursor) {
  Statement create{.location = cursor.location()};
  create.must_replace = cursor.one_of({"CREATE", "REPLACE"}) == "REPLACE";
  parse_create(cursor, create);
  if (!create.is_mirror() && (create.kind != Statement::Kind::CreateTable || !create.query))
    throw SqlError(sqlstate::kSyntaxError, create.location, "expected TABLE ... AS and a query here");
  return create;
}

void parse_explain(TokenCursor& cursor, Statement& explain) {
  explain.kind = Statement::Kind::Explain;
  cursor.skip("PLAN FOR");
  // Weir's plan always shows the changelog mode, and has no costs.
  while (cursor.skip("ESTIMATED_COST") || cursor.skip("CHANGELOG_MODE") || cursor.skip("PLAN_ADVICE") || cursor.skip(",")) {}
  if (cursor.at("JSON_EXECUTION_PLAN")) cursor.refuse("EXPLAIN JSON_EXECUTION_PLAN");
  std::optional<Statement> explained =
      cursor.at("CREATE") || cursor.at("REPLACE") ? parse_filled_table(cursor) : parse_job_statement(cursor);
  if (!explained) cursor.fail("a query, INSERT, STATEMENT SET or CREATE TABLE ... AS");
  explain.statements.push_back(std::move(*explained));
}

void parse_show(TokenCursor& cursor, Statement& show) {
  show.kind = Statement::Kind::Show;
  show.argument.location = cursor.location();
  for (const char* lacking : {"PARTITIONS", "PROCEDURES", "MATERIALIZED TABLES", "CONNECTIONS", "CREATE CATALOG",
                              "CREATE MATERIALIZED TABLE", "CREATE OR ALTER MATERIALIZED TABLE", "CREATE CONNECTION"}) {
    if (cursor.at(lacking)) cursor.refuse("SHOW " + std::string(lacking), "remove the statement");
  }
  show.argument.text =
      cursor.skip("JARS") ? "JARS"
                          : cursor.one_of({"TABLES", "VIEWS", "COLUMNS", "FUNCTIONS", "USER FUNCTIONS", "DATABASES", "CATALOGS",
                                           "CURRENT DATABASE", "CURRENT CATALOG", "CREATE TABLE", "CREATE VIEW", "MODELS", "CREATE MODEL"});
  if (show.argument.text == "COLUMNS" && !cursor.at("IN") && !cursor.at("FROM")) cursor.expect("FROM");
  if (show.argument.text.starts_with("CREATE") || cursor.skip("FROM") || cursor.skip("IN")) show.name = cursor.path("a name");
  const bool is_not = cursor.skip("NOT");
  if (!is_not && !cursor.at("LIKE") && !cursor.at("ILIKE")) return;
  const std::string_view like = cursor.one_of({"LIKE", "ILIKE"});
  const Name pattern = cursor.text("a pattern");
  show.body = operation(like, pattern.location, Expr{.kind = Expr::Kind::Text, .location = pattern.location, .text = pattern.text});
  if (is_not) show.body = operation("NOT", pattern.location, std::move(*show.body));
}

void parse_set(TokenCursor& cursor, Statement& set) {
  set.kind = Statement::Kind::Set;
  if (cursor.at(";") || cursor.at(Token::Kind::End)) return;
  Name key = cursor.text("a setting");
  cursor.expect("=");
  set.table.options.push_back({std::move(key), cursor.text("a value")});
}

/// Parses ADD JAR and REMOVE JAR with a quoted path.
bool parse_jar_statement(TokenCursor& cursor, Statement& statement) {
  const bool adds = cursor.at("ADD JAR");
  if (!cursor.at(Token::Kind::Text, 2) || !cursor.skip(adds ? "ADD JAR" : "REMOVE JAR")) return false;
  statement.kind = adds ? Statement::Kind::AddJar : Statement::Kind::RemoveJar;
  statement.location = cursor.since(statement.location);
  statement.argument = cursor.text("a path");
  return true;
}

/// The statements about Flink's modules and the jobs of a Flink cluster are ignored, and so is a jar whose path is not quoted.
bool parse_jvm_statement(TokenCursor& cursor, Statement& statement) {
  for (const char* phrase : {"ADD JAR", "REMOVE JAR", "LOAD MODULE", "UNLOAD MODULE", "USE MODULES", "SHOW MODULES", "SHOW FULL MODULES",
                             "SHOW JOBS", "STOP JOB"}) {
    if (!cursor.skip(phrase)) continue;
    statement.kind = Statement::Kind::Ignored;
    statement.argument = {phrase, cursor.since(statement.location)};
    while (!cursor.at(";") && !cursor.at(Token::Kind::End)) cursor.take();
    return true;
  }
  return false;
}

Statement parse_statement(TokenCursor& cursor) {
  if (const Location first = cursor.location(); cursor.skip("EXECUTE MATERIALIZED VIEW"))
    return {.kind = Statement::Kind::ExecuteView, .location = cursor.since(first), .name = {cursor.name("a name")}};
  if (std::optional<Statement> job = parse_job_statement(cursor)) return std::move(*job);
  if (cursor.at("REPLACE")) return parse_filled_table(cursor);
  Statement statement{.location = cursor.location()};
  if (parse_jar_statement(cursor, statement) || parse_jvm_statement(cursor, statement)) return statement;
  for (const char* lacking : {"UPDATE", "DELETE", "MERGE", "TRUNCATE", "ANALYZE", "CALL", "COMPILE", "HELP", "CLEAR"}) {
    if (cursor.at(lacking)) cursor.refuse("the statement " + std::string(lacking), alternative_to_statement(lacking));
  }
  const std::string_view verb =
      cursor.skip("DESC")
          ? "DESCRIBE"
          : cursor.one_of({"CREATE", "INSERT", "SELECT", "SET", "RESET", "DROP", "ALTER", "USE", "SHOW", "DESCRIBE", "EXPLAIN", "EXECUTE"});
  if (verb == "CREATE") parse_create(cursor, statement);
  if (verb == "ALTER") parse_alter(cursor, statement);
  if (verb == "DROP") parse_drop(cursor, statement);
  if (verb == "SET") parse_set(cursor, statement);
  if (verb == "SHOW") parse_show(cursor, statement);
  if (verb == "EXPLAIN") parse_explain(cursor, statement);
  if (verb == "RESET") {
    statement.kind = Statement::Kind::Reset;
    if (cursor.at(Token::Kind::Text)) statement.argument = cursor.text("a setting");
  }
  if (verb == "USE") {
    statement.kind = Statement::Kind::Use;
    statement.object = cursor.at_name(1) && cursor.skip("CATALOG") ? Statement::Object::Catalog : Statement::Object::Database;
    statement.name = cursor.path("a name");
  }
  if (verb == "DESCRIBE") {
    statement.kind = Statement::Kind::Describe;
    if (cursor.at_name(1) && cursor.skip("MODEL")) statement.object = Statement::Object::Model;
    if (cursor.at_name(1) && !cursor.skip("EXTENDED") && !cursor.skip("TABLE"))
      cursor.refuse("DESCRIBE for anything but tables, views and models");
    statement.name = cursor.path("a table");
  }
  return statement;
}

std::vector<Name> secrets_ahead(const TokenCursor& cursor) {
  std::vector<Name> keys;
  for (std::size_t i = 0; !cursor.at(Token::Kind::End, i); ++i) {
    if (!cursor.at(Token::Kind::Text, i) || !cursor.at("=", i + 1) || !cursor.at(Token::Kind::Text, i + 2)) continue;
    const Token& key = cursor.peek(i);
    if (!cursor.peek(i + 2).text.empty() && rows::is_secret_option(key.text, cursor.peek(i + 2).text))
      keys.push_back({key.text, key.location});
  }
  return keys;
}

bool at_statement_set(const TokenCursor& cursor) {
  return cursor.at("STATEMENT SET") || cursor.at("STATEMENT SET", 1) || (cursor.at("EXPLAIN") && cursor.at("STATEMENT SET", 2));
}

/// Parses the statement at the cursor. After an error in a statement set, its INSERTs are parsed one by one.
void parse_or_recover(TokenCursor& cursor, ParsedScript& parsed, std::size_t most_errors) {
  const std::size_t begin = cursor.position();
  const bool is_set = at_statement_set(cursor);
  try {
    Statement statement = parse_statement(cursor);
    if (!cursor.at(Token::Kind::End)) cursor.expect(";");
    parsed.statements.push_back(std::move(statement));
    return;
  } catch (const SqlError& error) {
    if (parsed.errors.empty() || parsed.errors.back().location().begin != error.location().begin) parsed.errors.push_back(error);
  }
  cursor.windows().clear();
  if (!is_set) {
    std::ranges::move(skip_invalid_statement(cursor, begin), std::back_inserter(parsed.invalid_definitions));
    return;
  }
  for (cursor.go_to(begin); !cursor.skip("STATEMENT SET");) cursor.go_to(cursor.position() + 1);
  cursor.skip("BEGIN");
  while (!cursor.at(Token::Kind::End) && !cursor.skip("END") && !at_statement_set(cursor) && parsed.errors.size() < most_errors) {
    if (!cursor.skip(";")) parse_or_recover(cursor, parsed, most_errors);
  }
}

}  // namespace
}  // namespace syntax

syntax::TypeName parse_type_name(ScriptText& text) {
  TokenCursor cursor(tokens_of(text, [](const std::string& name) { return "${" + name + "}"; }));
  syntax::TypeName type = syntax::parse_type(cursor);
  if (!cursor.at(Token::Kind::End)) cursor.fail("the end of the type");
  return type;
}

std::shared_ptr<const syntax::Query> parse_single_query(ScriptText& text) {
  TokenCursor cursor(tokens_of(text, {}));
  return syntax::parse_query(cursor);
}

ParsedScript parse_script(ScriptText& script, const Placeholders& placeholders, std::size_t most_errors) {
  TokenCursor cursor(tokens_of(script, placeholders));
  ParsedScript parsed{.statements = {}, .errors = {}, .secrets = syntax::secrets_ahead(cursor)};
  while (!cursor.at(Token::Kind::End) && parsed.errors.size() < most_errors) {
    if (cursor.skip(";")) continue;
    if ((cursor.at("QUIT") || cursor.at("EXIT")) && (cursor.at(";", 1) || cursor.at(Token::Kind::End, 1))) break;
    syntax::parse_or_recover(cursor, parsed, most_errors);
  }
  return parsed;
}

}  // namespace weir::sql
