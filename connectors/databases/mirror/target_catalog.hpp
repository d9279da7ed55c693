// Records which table of the target mirrors which table of the source. The catalog is a table of the target, so it always agrees with the
// other tables there, whichever checkpoint the job is restored from.
//
//   entry := base64 of the packed row (version, status, is_hidden, keeps_data, has_ended, source, definition, [identity])
#pragma once

#include <weir/connectors/source_schema.hpp>
#include <weir/connectors/target_database.hpp>

namespace weir::databases {

/// DDL runs before the rows of its transaction, so `version` and `definition` can be ahead of `source`.
struct TargetTable {
  enum class Status : std::uint8_t {
    Live,
    Kept,      // the source dropped it, and it keeps its name until another table needs that
    Archived,  // it was renamed to make room, and leaves the catalog after its last row
    Dropped,   // its remaining rows are skipped
  };

  SchemaVersion id = 0;       // of the event from which on it gets the rows of its source table
  SchemaVersion version = 0;  // of the latest event whose DDL it has
  Status status = Status::Live;
  bool is_hidden = false;           // it has a temporary name until its rows are committed
  bool keeps_data = false;          // it has columns or rows that the source has discarded
  bool has_ended = false;           // the rows up to the source table's drop are written
  SourceTable source = {};          // as of the rows that are written
  TableDefinition definition = {};  // with the target's names, and with the source's types and column IDs
  std::string identity = {};        // see TargetDatabase::identity_of(); empty until the table exists

  TargetName name() const { return {definition.schema, definition.name}; }
  TargetName current_name() const { return {definition.schema, is_hidden ? "weir_mirror_" + std::to_string(id) : definition.name}; }
};

class TargetCatalog {
 public:
  explicit TargetCatalog(TargetDatabase& database) : database_(database) {}

  /// Reads the catalog if another connection has changed it.
  void refresh();
  void save();
  /// Records the identities that are missing. Call it when all planned DDL has run.
  void identify_tables();

  /// The tables of a source table, oldest first. The first gets its rows, and the last its DDL.
  std::vector<TargetTable*> tables_of(SchemaVersion source);

  std::map<SchemaVersion, TargetTable> tables;  // by ID

 private:
  TargetDatabase& database_;
  std::map<SchemaVersion, std::uint64_t> checksums_;  // of the stored entries
};

/// Throws the PermanentFailure for a source table that the catalog should have.
[[noreturn]] void fail_for_lost_table(const TargetDatabase& database);

}  // namespace weir::databases
