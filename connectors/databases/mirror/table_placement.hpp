// After the rows of a transaction, gives each table its name and drops those that are no longer needed.
//
// Views, indexes and grants belong to a table of the target, but users attach them to a name. When a name passes from one table to another,
// as after a new copy or a table swap, the rows therefore move and the table stays:
//
//   1. If the old rows are still needed under another name, they are copied to a new table.
//   2. The old table is altered to the new definition, and the new rows are merged into it (table_replacement.hpp).
//
// A large table to which users have added nothing is simply renamed, which takes no time.
#pragma once

#include <weir/connectors/table_ddl.hpp>

namespace weir::databases {

/// The table that had this name until shortly before `now`, or null. Tools swap tables with two statements, and a transaction of the
/// target may end between them.
TargetTable* find_recent_holder(TargetCatalog& catalog, const TargetName& name, SchemaVersion now);

/// Whether a user has added columns to the table, which the server has under `name`.
bool has_users_columns(TargetDatabase& database, const TargetTable& table, const TargetName& name);

class TablePlacement {
 public:
  /// `held` are source tables whose tables must stay as they are.
  TablePlacement(const MirrorTarget& target, std::set<SchemaVersion> held)
      : target_(target), dialect_(target.database.dialect()), ddl_(target), held_(std::move(held)) {}

  /// Updates the catalog in memory, and returns the statements. It runs those at once that need no DDL before them, so that they belong to
  /// the transaction in MySQL too. Throws TableFault.
  std::vector<TableStatement> place();
  const std::vector<std::string>& warnings() const { return warnings_; }

 private:
  /// A table that is complete and needs its name, and the table that has the name now.
  struct Claim {
    TargetTable* table;
    TargetTable* holder = nullptr;
    std::optional<TargetTable> vacated = {};  // the holder as it was, if its table is to take the claimant's rows
    bool has_moved_rows = false;
  };

  SchemaVersion owner_of(SchemaVersion table) const;
  void belong_to(const TargetTable& table) { ddl_.belong_to(owner_of(table.source.id)); }
  bool may_move(const TargetTable& table) const;
  Claim claim_name(TargetTable& table, const std::vector<Claim>& earlier);
  void vacate(Claim& claim);
  void fill(Claim& claim);
  void tidy(TargetTable& table);
  void archive(TargetTable& table);
  void drop(TargetTable& table);
  void keep_emptied(TargetTable& table);
  void expire(TargetTable& table);
  bool keeps_identity(const TargetTable& table);
  TargetTable* stored_as(const TargetName& name);

  const MirrorTarget& target_;
  const TargetDialect& dialect_;
  TableDdl ddl_;
  const std::set<SchemaVersion> held_;
  std::map<SchemaVersion, TargetName> original_names_;  // before the statements, which have not run while they are planned
  std::set<TargetName> awaited_names_;                  // of the live tables that are incomplete or held
  std::set<SchemaVersion> removed_;                     // from the catalog
  /// The statements of tables that pass a name on depend on each other. They belong to one source table, so that none follows a failed one.
  std::map<SchemaVersion, SchemaVersion> owners_;
  std::vector<std::string> warnings_;
};

}  // namespace weir::databases
