// Plans the DDL for the schema events of one transaction, and updates the catalog in memory. It reads the target, but does not change it.
#pragma once

#include <weir/connectors/target_catalog.hpp>
#include <weir/connectors/value_literals.hpp>

namespace weir::databases {

/// What the parts of a mirror's transaction work with.
struct MirrorTarget {
  TargetDatabase& database;
  TargetCatalog& catalog;
  ValueLiterals& literals;
  SchemaChangeBehavior behavior;  // fixed for the transaction
  ExistingRows existing_rows;
};

class SchemaEvolution {
 public:
  explicit SchemaEvolution(const MirrorTarget& target) : target_(target), dialect_(target.database.dialect()) {}

  /// Throws PermanentFailure if the event would alter, empty or drop a table that has only taken the name of the mirror's own.
  void verify_tables(const SchemaEvent& event);
  /// False if the target has the event's DDL from an earlier attempt.
  bool is_needed(const SchemaEvent& event) const;
  /// Throws PermanentFailure if a table of the target is in the way.
  void plan(const SchemaEvent& event);
  /// Gives the hidden tables whose rows are written their names.
  void reveal_tables();

  Statements take_statements() { return std::exchange(statements_, {}); }
  const std::vector<std::string>& warnings() const { return warnings_; }

 private:
  TableDefinition target_definition(const TableDefinition& source) const;
  TargetTable& add_table(const SourceTable& source);
  void start(const SourceTable& source);
  void create(const SourceTable& source);
  void adopt(const SourceTable& source, ExistingTable existing);
  void alter(TargetTable& table, const SchemaEvent& event);
  void rename_columns(TargetTable& table, const TableDefinition& wanted);
  void add_column(const std::string& table, const TableDefinition& wanted, std::uint32_t column);
  void index_cascades(const TargetTable& table, const TableDefinition& source, const std::vector<UnloggedCascade>& indexed);
  void rename(TargetTable& table, const TargetName& name);
  void archive(TargetTable& table);
  void remove(TargetTable& table);

  bool is_replaced(const TargetTable& table);
  bool has_protected_rows(const TargetName& name);
  TargetTable* holder_of(const TargetName& name);
  ExistingTable untracked_table(const TargetName& name);
  bool must_hide(const TargetName& name) const;
  bool is_lenient() const { return target_.behavior != SchemaChangeBehavior::Evolve; }
  void add(const Statements& more) { statements_.insert(statements_.end(), more.begin(), more.end()); }
  [[noreturn]] void refuse(const TargetName& name, const std::string& problem) const;

  const MirrorTarget& target_;
  const TargetDialect& dialect_;
  Statements statements_;
  std::vector<std::string> warnings_;
  std::set<TargetName> vacated_;     // by the statements
  std::set<SchemaVersion> planned_;  // the tables that the statements create or rename
  std::set<SchemaVersion> verified_;
  std::set<SchemaVersion> extended_;  // the verified tables that have columns which the mirror has not created
};

}  // namespace weir::databases
