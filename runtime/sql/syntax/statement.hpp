// The statements of a script, as they were written. The catalog keeps the definitions among them.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <weir/sql/syntax.hpp>

namespace weir::sql::syntax {

struct Column {
  enum class Kind : std::uint8_t { Physical, Computed, Metadata };
  Kind kind = Kind::Physical;
  Name name = {};
  TypeName type = {};       // for Physical and Metadata
  Expr value = {};          // for Computed
  Name metadata_key = {};   // FROM 'key', else the column's name
  bool is_virtual = false;  // metadata that is read, never written
  std::string comment = {};
  std::optional<Name> after = {};  // in ALTER TABLE: AFTER name, or an empty name for FIRST
};

/// WATERMARK FOR column AS value
struct Watermark {
  Name column;
  Expr value;
};

/// What CREATE TABLE says about a table.
struct TableDefinition {
  std::vector<Column> columns = {};
  std::optional<Watermark> watermark = {};
  std::vector<Name> primary_key = {};
  Name key_name = {};  // CONSTRAINT name; may be empty
  std::vector<Name> partitioned_by = {};
  std::vector<Option> options = {};
  std::string comment = {};
};

/// An option of LIKE, such as `EXCLUDING OPTIONS`, in upper case.
struct LikeRule {
  Name how;
  Name what;
};

struct Statement {
  enum class Kind : std::uint8_t {
    Select,          // query
    Insert,          // name, hints, columns, partition, overwrite, query; argument: the action of ON CONFLICT DO
    StatementSet,    // statements: the INSERTs
    Explain,         // statements[0]
    CreateTable,     // name, table; like and like_rules, or query
    CreateView,      // name, columns, table.comment, materialized, query
    ExecuteView,     // name: EXECUTE MATERIALIZED VIEW, by which a job maintains a view of the cluster's catalog
    CreateFunction,  // name; the parameters as table.columns and body, or the class as argument, language, and files as columns
    CreateModel,     // name, model_inputs; the outputs as table.columns, table.options, table.comment
    CreateDatabase,  // name, table.options, table.comment
    CreateCatalog,   // the same
    Drop,            // object, name, cascade
    Rename,          // ALTER object name RENAME TO like
    SetOptions,      // ALTER object name SET (table.options), of a table, a model or a database
    ResetOptions,    // ALTER object name RESET (columns), of a table or a model
    AddToTable,      // ALTER TABLE name ADD table
    ModifyTable,     // ALTER TABLE name MODIFY table
    DropFromTable,   // ALTER TABLE name DROP columns, or the argument WATERMARK or PRIMARY KEY; CONSTRAINT is that with table.key_name
    RenameColumn,    // ALTER TABLE name RENAME columns[0] TO columns[1]
    AlterView,       // ALTER VIEW name AS query
    Use,             // object, name
    Set,             // table.options: one, or none to list them
    Reset,           // argument: the key, or empty for all
    Show,            // argument: TABLES, CURRENT DATABASE, CREATE TABLE, ...; name; body: NOT or LIKE around a pattern, if any
    Describe,        // object, name
    AddJar,          // argument: the path
    RemoveJar,       // the same
    Ignored,         // argument: LOAD MODULE or another statement for a JVM
  };
  enum class Object : std::uint8_t { Table, View, Function, Database, Catalog, Model };

  Kind kind = Kind::Select;
  Location location = {};  // the location of its first keywords
  Object object = Object::Table;
  Path name = {};
  bool temporary = false;
  bool system = false;  // TEMPORARY SYSTEM
  bool materialized = false;
  bool if_exists = false;  // IF EXISTS, or IF NOT EXISTS
  bool or_replace = false;
  bool must_replace = false;  // REPLACE TABLE, which is also or_replace
  bool cascade = false;
  bool overwrite = false;

  TableDefinition table = {};
  std::vector<Column> model_inputs = {};
  Path like = {};
  std::vector<LikeRule> like_rules = {};
  std::vector<Hint> hints = {};
  std::vector<Name> columns = {};
  std::vector<Item> partition = {};  // PARTITION (alias = value, ...)
  std::shared_ptr<const Query> query = {};
  std::optional<Expr> body = {};
  Name argument = {};
  Name language = {};
  std::vector<Statement> statements = {};

  /// CREATE DATABASE ... AS DATABASE, which has its source in `like`, its patterns in `like_rules`, and `hints`.
  bool is_mirror() const { return kind == Kind::CreateDatabase && !like.empty(); }
};

/// Formats a statement as SQL that parses to the same tree, without the semicolon.
std::string text_of(const Statement& statement);

}  // namespace weir::sql::syntax
