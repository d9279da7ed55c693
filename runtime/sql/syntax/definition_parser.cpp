// CREATE, ALTER and DROP.
#include <weir/sql/grammar.hpp>

#include <utility>

#include <weir/base/text.hpp>
#include <weir/sql/syntax_text.hpp>

namespace weir::sql::syntax {
namespace {

std::string parse_comment(TokenCursor& cursor) { return cursor.skip("COMMENT") ? cursor.text("a comment").text : ""; }

/// `[CONSTRAINT name] PRIMARY KEY`
bool parse_key_words(TokenCursor& cursor, TableDefinition& table) {
  if ((cursor.at("PRIMARY", 2) || cursor.at("UNIQUE", 2)) && cursor.skip("CONSTRAINT"))
    table.key_name = cursor.any_name("a constraint name");
  if (cursor.at("UNIQUE (") || cursor.at("UNIQUE NOT ENFORCED")) cursor.refuse("UNIQUE constraints");
  const Location first = cursor.location();
  if (!cursor.skip("PRIMARY KEY")) return false;
  if (!table.primary_key.empty()) throw SqlError(cursor.since(first), "the table already has a primary key");
  return true;
}

void parse_enforcement(TokenCursor& cursor) {
  if (cursor.at("ENFORCED")) cursor.refuse("ENFORCED keys; write NOT ENFORCED");
  cursor.begin("NOT ENFORCED");
}

void parse_column(TokenCursor& cursor, TableDefinition& table) {
  Column column{.name = cursor.any_name("a column name")};
  if (cursor.skip("AS")) {
    column.kind = Column::Kind::Computed;
    column.value = parse_expression(cursor);
  } else {
    column.type = parse_type(cursor);
    if (cursor.skip("METADATA")) {
      column.kind = Column::Kind::Metadata;
      column.metadata_key = cursor.accept("FROM") ? cursor.text("a metadata key") : column.name;
      column.is_virtual = cursor.accept("VIRTUAL");
    }
    if (parse_key_words(cursor, table)) {
      table.primary_key.push_back(column.name);
      parse_enforcement(cursor);
    }
  }
  column.comment = parse_comment(cursor);
  table.columns.push_back(std::move(column));
}

void parse_table_elements(TokenCursor& cursor, TableDefinition& table) {
  do parse_table_element(cursor, table);
  while (cursor.accept(","));
  cursor.expect(")");
}

void parse_like(TokenCursor& cursor, Statement& statement) {
  statement.like = cursor.path("a table");
  if (!cursor.skip("(")) return;
  const auto word = [&](std::initializer_list<std::string_view> choices) {
    const Location location = cursor.location();
    return Name{std::string(cursor.one_of(choices)), location};
  };
  while (!cursor.accept(")")) {
    Name how = word({"INCLUDING", "EXCLUDING", "OVERWRITING"});
    statement.like_rules.push_back(
        {std::move(how), word({"ALL", "CONSTRAINTS", "DISTRIBUTION", "GENERATED", "METADATA", "OPTIONS", "PARTITIONS", "WATERMARKS"})});
  }
}

/// A list with transforms, such as days(ts) or bucket(16, id), is short for the option 'partitioning'.
void parse_partitions(TokenCursor& cursor, TableDefinition& table) {
  const Location first = cursor.location();
  std::vector<std::string> fields;
  cursor.expect("(");
  do {
    const Name name = cursor.any_name("a column name");
    if (!cursor.skip("(")) {
      fields.push_back(text_of(table.partitioned_by.emplace_back(name)));
      continue;
    }
    std::vector<std::string> arguments;
    do arguments.push_back(cursor.at(Token::Kind::Number) ? cursor.take().text : text_of(cursor.path("a column name")));
    while (cursor.accept(","));
    cursor.expect(")");
    fields.push_back(name.text + "(" + weir::joined(arguments, ", ") + ")");
  } while (cursor.accept(","));
  cursor.expect(")");
  if (fields.size() == table.partitioned_by.size()) return;
  table.partitioned_by.clear();
  table.options.push_back({{"partitioning", cursor.since(first)}, {weir::joined(fields, ", "), cursor.since(first)}});
}

void parse_create_table(TokenCursor& cursor, Statement& statement) {
  TableDefinition& table = statement.table;
  if (cursor.at("(") && cursor.at_name(1) && (cursor.at(",", 2) || cursor.at(")", 2))) statement.columns = cursor.names("a column name");
  else if (cursor.accept("(")) parse_table_elements(cursor, table);
  table.comment = parse_comment(cursor);
  if (cursor.at("DISTRIBUTED"))
    cursor.refuse("DISTRIBUTED BY and DISTRIBUTED INTO: none of its connectors has buckets", "remove the clause");
  if (cursor.begin("PARTITIONED BY")) parse_partitions(cursor, table);
  if (cursor.accept("WITH")) std::ranges::copy(parse_options(cursor), std::back_inserter(table.options));
  if (cursor.accept("LIKE")) parse_like(cursor, statement);
  else if (cursor.accept("AS")) statement.query = parse_query(cursor);
  if (!statement.query && !statement.columns.empty()) throw SqlError(statement.columns[0].location, "this column needs a type");
}

void parse_create_view(TokenCursor& cursor, Statement& statement) {
  if (cursor.at("(")) statement.columns = cursor.names("a column name");
  statement.table.comment = parse_comment(cursor);
  if (statement.materialized && cursor.at("WITH (")) throw SqlError(cursor.location(), kNotInScripts);
  cursor.expect("AS");
  statement.query = parse_query(cursor);
}

void parse_create_function(TokenCursor& cursor, Statement& statement) {
  if (!cursor.accept("(")) {
    cursor.expect("AS");
    statement.argument = cursor.text("a class");
    if (cursor.accept("LANGUAGE"))
      statement.language = {std::string(cursor.one_of({"JAVA", "SCALA", "PYTHON", "CPP"})), statement.argument.location};
    for (bool more = cursor.skip("USING"); more; more = cursor.accept(",")) {
      cursor.one_of({"JAR", "ARTIFACT"});
      statement.columns.push_back(cursor.text("a path"));
    }
    if (cursor.skip("WITH")) statement.table.options = parse_options(cursor);
    return;
  }
  while (!cursor.accept(")")) {
    if (!statement.table.columns.empty()) cursor.expect(",");
    Name name = cursor.name("a parameter name");
    statement.table.columns.push_back({.name = std::move(name), .type = parse_type(cursor)});
  }
  cursor.expect("AS");
  statement.body = parse_expression(cursor);
}

std::vector<Column> parse_model_columns(TokenCursor& cursor) {
  TableDefinition columns;
  cursor.expect("(");
  do parse_column(cursor, columns);
  while (cursor.accept(","));
  cursor.expect(")");
  if (!columns.primary_key.empty()) throw SqlError(columns.primary_key[0].location, "a model cannot have a primary key");
  return std::move(columns.columns);
}

void parse_create_model(TokenCursor& cursor, Statement& statement) {
  if (cursor.accept("INPUT")) statement.model_inputs = parse_model_columns(cursor);
  if (cursor.accept("OUTPUT")) statement.table.columns = parse_model_columns(cursor);
  statement.table.comment = parse_comment(cursor);
  if (cursor.accept("WITH")) statement.table.options = parse_options(cursor);
  if (cursor.at("AS")) cursor.refuse("CREATE MODEL ... AS, which trains a model; name the file of a trained model");
}

Statement::Object parse_object(TokenCursor& cursor, Statement& statement) {
  using Object = Statement::Object;
  statement.temporary = cursor.accept("TEMPORARY");
  statement.system = statement.temporary && cursor.skip("SYSTEM");
  if (cursor.at("SECRET")) throw SqlError(cursor.location(), kNotInScripts);
  if (cursor.at("CONNECTION")) cursor.refuse("connections; put the address in the table's options");
  if (cursor.at("MATERIALIZED TABLE")) cursor.refuse("materialized tables; write CREATE TABLE ... AS SELECT");
  statement.materialized = cursor.at("MATERIALIZED VIEW") && cursor.skip("MATERIALIZED");
  const std::string_view word = cursor.one_of({"TABLE", "VIEW", "FUNCTION", "MODEL", "DATABASE", "CATALOG"});
  if (word == "MODEL") return Object::Model;
  if (word == "TABLE") return Object::Table;
  if (word == "VIEW") return Object::View;
  return word == "FUNCTION" ? Object::Function : word == "DATABASE" ? Object::Database : Object::Catalog;
}

void parse_dropped_part(TokenCursor& cursor, Statement& statement) {
  const Location location = cursor.location();
  const bool named_key = cursor.at_name(1) && cursor.skip("CONSTRAINT");
  if (named_key) statement.table.key_name = cursor.name("a constraint name");
  if (named_key || cursor.accept("PRIMARY KEY")) statement.argument = {"PRIMARY KEY", location};
  else if (cursor.accept("WATERMARK")) statement.argument = {"WATERMARK", location};
  else statement.columns = cursor.at("(") ? cursor.names("a column name") : std::vector{cursor.name("a column name")};
}

/// What follows CREATE DATABASE ... AS DATABASE.
void parse_mirror(TokenCursor& cursor, Statement& statement) {
  statement.like = cursor.path("a database");
  cursor.expect("INCLUDING");
  const bool all = cursor.one_of({"ALL TABLES", "TABLE"}) == "ALL TABLES";
  statement.like_rules.push_back({{"INCLUDING"}, all ? Name{".*"} : cursor.text("a pattern")});
  if (cursor.begin("EXCLUDING TABLE")) statement.like_rules.push_back({{"EXCLUDING"}, cursor.text("a pattern")});
  statement.hints = parse_hints(cursor);
}

void parse_placed_element(TokenCursor& cursor, TableDefinition& table) {
  const std::size_t columns = table.columns.size();
  parse_table_element(cursor, table);
  if (table.columns.size() == columns) return;
  if (cursor.at("FIRST")) table.columns.back().after = Name{"", cursor.take().location};
  else if (cursor.skip("AFTER")) table.columns.back().after = cursor.any_name("a column name");
}

void parse_table_change(TokenCursor& cursor, Statement& statement) {
  using Kind = Statement::Kind;
  const bool of_model = statement.object == Statement::Object::Model;
  const std::string_view verb = of_model ? cursor.one_of({"SET", "RESET"}) : cursor.one_of({"SET", "RESET", "ADD", "MODIFY", "DROP"});
  if (cursor.at("PARTITION") || cursor.at("IF") || cursor.at("DISTRIBUTION")) cursor.refuse("ALTER TABLE for partitions and buckets");
  if (verb == "SET") {
    statement.kind = Kind::SetOptions;
    statement.table.options = parse_options(cursor);
  } else if (verb == "RESET") {
    statement.kind = Kind::ResetOptions;
    cursor.expect("(");
    do statement.columns.push_back(cursor.text("an option"));
    while (cursor.accept(","));
    cursor.expect(")");
  } else if (verb == "DROP") {
    statement.kind = Kind::DropFromTable;
    parse_dropped_part(cursor, statement);
  } else {
    statement.kind = verb == "ADD" ? Kind::AddToTable : Kind::ModifyTable;
    const bool list = cursor.skip("(");
    do parse_placed_element(cursor, statement.table);
    while (list && cursor.accept(","));
    if (list) cursor.expect(")");
  }
}

}  // namespace

std::vector<Option> parse_options(TokenCursor& cursor) {
  std::vector<Option> options;
  cursor.expect("(");
  if (cursor.skip(")")) return options;
  do {
    Name key = cursor.text("an option");
    cursor.expect("=");
    options.push_back({std::move(key), cursor.text("a value")});
  } while (cursor.accept(","));
  cursor.expect(")");
  return options;
}

void parse_table_element(TokenCursor& cursor, TableDefinition& table) {
  if (const Location first = cursor.location(); cursor.skip("WATERMARK FOR")) {
    if (table.watermark) throw SqlError(cursor.since(first), "the table already has a watermark");
    Name column = cursor.any_name("the time column");
    if (cursor.at(".")) cursor.refuse("a watermark on a field of a ROW; define a computed column for the field");
    cursor.expect("AS");
    table.watermark = {std::move(column), parse_expression(cursor)};
  } else if (parse_key_words(cursor, table)) {
    table.primary_key = cursor.names("a column name");
    parse_enforcement(cursor);
  } else {
    parse_column(cursor, table);
  }
}

void parse_create(TokenCursor& cursor, Statement& statement) {
  using Object = Statement::Object;
  using Kind = Statement::Kind;
  statement.or_replace = statement.must_replace || cursor.skip("OR REPLACE");
  if (cursor.at("MATERIALIZED TABLE", 2)) cursor.skip("OR ALTER");
  statement.object = parse_object(cursor, statement);
  statement.location = cursor.since(statement.location);
  statement.if_exists = cursor.at("IF NOT") && cursor.begin("IF NOT EXISTS");
  statement.name = cursor.path("a name");
  switch (statement.object) {
    case Object::Table: statement.kind = Kind::CreateTable; return parse_create_table(cursor, statement);
    case Object::View: statement.kind = Kind::CreateView; return parse_create_view(cursor, statement);
    case Object::Function: statement.kind = Kind::CreateFunction; return parse_create_function(cursor, statement);
    case Object::Model: statement.kind = Kind::CreateModel; return parse_create_model(cursor, statement);
    case Object::Database: statement.kind = Kind::CreateDatabase; break;
    case Object::Catalog: statement.kind = Kind::CreateCatalog; break;
  }
  statement.table.comment = parse_comment(cursor);
  if (cursor.accept("WITH")) statement.table.options = parse_options(cursor);
  if (statement.object == Object::Database && cursor.begin("AS DATABASE")) parse_mirror(cursor, statement);
}

void parse_alter(TokenCursor& cursor, Statement& statement) {
  if (cursor.at("MATERIALIZED VIEW")) throw SqlError(cursor.location(), kNotInScripts);
  if (cursor.at("CATALOG") || cursor.at("FUNCTION") || cursor.at("TEMPORARY")) {
    cursor.refuse("ALTER of catalogs and functions; DROP and CREATE them");
  }
  statement.object = parse_object(cursor, statement);
  statement.location = cursor.since(statement.location);
  statement.if_exists = cursor.skip("IF EXISTS");
  statement.name = cursor.path("a name");
  if (statement.object == Statement::Object::Database) {
    statement.kind = Statement::Kind::SetOptions;
    cursor.expect("SET");
    statement.table.options = parse_options(cursor);
  } else if (statement.object == Statement::Object::Table && !cursor.at("TO", 1) && cursor.skip("RENAME")) {
    statement.kind = Statement::Kind::RenameColumn;
    statement.columns.push_back(cursor.any_name("a column name"));
    cursor.expect("TO");
    statement.columns.push_back(cursor.any_name("the new name"));
  } else if (cursor.accept("RENAME TO")) {
    statement.kind = Statement::Kind::Rename;
    statement.like = cursor.path("the new name");
  } else if (statement.object == Statement::Object::View) {
    statement.kind = Statement::Kind::AlterView;
    cursor.expect("AS");
    statement.query = parse_query(cursor);
  } else {
    parse_table_change(cursor, statement);
  }
}

void parse_drop(TokenCursor& cursor, Statement& statement) {
  statement.kind = Statement::Kind::Drop;
  statement.object = parse_object(cursor, statement);
  statement.location = cursor.since(statement.location);
  statement.if_exists = cursor.skip("IF EXISTS");
  statement.name = cursor.path("a name");
  statement.cascade = !cursor.skip("RESTRICT") && cursor.skip("CASCADE");
}

}  // namespace weir::sql::syntax
