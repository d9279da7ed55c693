// Collects the statements that create and alter the tables of a mirror, and keeps their entries in the catalog up to date. It contacts no
// server.
#pragma once

#include <weir/connectors/target_catalog.hpp>
#include <weir/connectors/value_literals.hpp>

namespace weir::databases {

/// What the parts of a mirror's transaction work with.
struct MirrorTarget {
  TargetDatabase& database;
  TargetCatalog& catalog;
  ValueLiterals& literals;
  const MirrorPolicy& policy;
  SchemaChangeBehavior behavior;  // fixed for the transaction
  std::string sink;               // its name, for warnings

  bool is_lenient() const { return behavior != SchemaChangeBehavior::Evolve; }
  bool archives_truncated_rows() const { return is_lenient() && policy.truncated_rows == TruncatedRows::Archive; }
};

std::vector<std::string> key_names_of(const TableDefinition& table);
std::vector<std::string> quoted_columns(const TargetDialect& dialect, const TableDefinition& table);
std::vector<std::string> quoted_key(const TargetDialect& dialect, const TableDefinition& table);

/// The table, without a key, that collects the rows which a table has lost. Its name changes with the table's columns.
TargetName archive_of(const TargetTable& table);
/// Copies the rows of a table into another one with its columns. `where` is empty or a WHERE clause.
std::string copy_statement(const TargetDialect& dialect, const TargetTable& table, const TargetName& into, const std::string& where = {});

class TableDdl {
 public:
  explicit TableDdl(const MirrorTarget& target) : target_(target), dialect_(target.database.dialect()) {}

  /// The following statements belong to this source table.
  void belong_to(SchemaVersion source) { source_ = source; }
  void add(std::string statement) { statements_.push_back({source_, std::move(statement)}); }
  void add(const Statements& statements);
  std::vector<TableStatement> take() { return std::exchange(statements_, {}); }

  void create(const TargetName& name, const TableDefinition& definition);
  void create_archive(const TargetTable& table);
  /// Indexes the columns by which the mirror looks for rows. `indexed` is an earlier definition of the source table, or null.
  void create_indexes(const TargetTable& table, const TableDefinition& source, const TableDefinition* indexed);
  void rename(TargetTable& table, const TargetName& name);
  /// Gives the columns the names that they have in `wanted`.
  void rename_columns(TargetTable& table, const TableDefinition& wanted);
  void add_column(const TargetName& table, const TableDefinition& wanted, std::uint32_t column);
  void drop_column(TargetTable& table, std::uint32_t column);

 private:
  const MirrorTarget& target_;
  const TargetDialect& dialect_;
  SchemaVersion source_ = 0;
  std::vector<TableStatement> statements_;
};

}  // namespace weir::databases
