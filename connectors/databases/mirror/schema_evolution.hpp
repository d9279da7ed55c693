// Plans the DDL that precedes the rows of one transaction, and updates the catalog in memory. It reads the target, but does not change it.
//
// It only creates tables and alters their columns. A table that needs a name which is in use, or whose copy outlasts the transaction, is
// created under a hidden name; table_placement.hpp does the rest.
#pragma once

#include <weir/connectors/table_ddl.hpp>

namespace weir::databases {

class SchemaEvolution {
 public:
  /// `events` are all that will be planned.
  SchemaEvolution(const MirrorTarget& target, const std::vector<SchemaEvent>& events);

  /// Does nothing if the target has the event's DDL from an earlier attempt. Throws Rejection if a table of the target is in the way, or
  /// has only taken the name of the mirror's own.
  void plan(const SchemaEvent& event);
  std::vector<TableStatement> take_statements();

 private:
  enum class Identity : std::uint8_t { Same, Doubtful, Replaced };

  void verify_tables(const SchemaEvent& event);
  void verify(TargetTable& table);
  void evolve(TargetTable& table, const SchemaEvent& event);
  void truncate(TargetTable& table, const SchemaEvent& event);
  TableDefinition target_definition(const TableDefinition& source) const;
  TargetTable& add_table(const SourceTable& source);
  void start(const SourceTable& source);
  TargetTable& create(const SourceTable& source);
  void adopt(const SourceTable& source, ExistingTable existing);
  void alter(TargetTable& table, const SchemaEvent& event);
  void rename(TargetTable& table, const SourceTable& source);
  void drop(TargetTable& table);

  Identity compare_identity(const TargetTable& table);
  bool has_protected_rows(const TargetName& name);
  TargetTable* holder_of(const TargetName& name);
  bool is_in_use(const TargetName& name) const;
  ExistingTable untracked_table(const TargetName& name);
  std::string title_of(const TargetName& name) const;
  [[noreturn]] void refuse(const TargetName& name, const std::string& problem) const;

  const MirrorTarget& target_;
  const TargetDialect& dialect_;
  TableDdl ddl_;
  std::set<SchemaVersion> unfinished_;                  // the source tables whose copies outlast the transaction
  std::set<SchemaVersion> truncated_;                   // the source tables that need an archive
  std::map<SchemaVersion, TableDefinition> suspended_;  // source tables
  std::set<SchemaVersion> created_;                     // the tables that the statements create
  std::set<SchemaVersion> verified_;
};

}  // namespace weir::databases
