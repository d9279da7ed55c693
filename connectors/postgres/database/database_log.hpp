// Turns the log of a whole database into DatabaseChange records, and follows the catalog.
//
// When the probe (catalog_probe.hpp) finds other tables than before, the catalog is read, and the stream counts as inconsistent until the log
// has reached that state and the new tables are copied. A transaction that creates or swaps a table thus stays whole. After
// MirrorSourceOptions::copy_wait, the other tables continue without those.
//
// A table that waits for a new copy still gets its deletes, since a target such as Kafka cannot remove the rows that a copy lacks.
#pragma once

#include <deque>

#include <weir/postgres/catalog_probe.hpp>
#include <weir/postgres/database_tables.hpp>
#include <weir/postgres/late_changes.hpp>
#include <weir/postgres/log_reader.hpp>

namespace weir::postgres {

/// A position after the start of every commit that is visible now.
Lsn end_of_visible_log(Connection& server);

struct DatabaseLogParts {
  SourceCatalog& catalog;
  DatabasePublication& publication;
  const MirrorSourceOptions& options;
};

/// All public functions are called, and return, between two transactions.
class DatabaseLog final : public LogReader {
 public:
  /// Connects.
  DatabaseLog(CaptureSession& session, LogPlaces& places, const DatabaseLogParts& parts);

  DatabaseTables& tables() { return tables_; }
  void read_for(Duration time);
  /// Reads up to the present end of the log, and follows the present catalog.
  void catch_up();
  /// Returns the changes, by OID, that the snapshot does not see, of the tables that are being copied.
  std::map<std::uint32_t, LateChanges> read_up_to(Lsn end, const TransactionSnapshot& snapshot);
  void reconnect();
  /// Tells the task whether the stream is consistent again, or moves the copies to the background. Call it often.
  void update_consistency();
  using LogReader::check_catalog_soon;

 private:
  struct LoggedTable {
    std::vector<LoggedColumn> columns;
    std::optional<TableNames::Name> name;  // until the next change has been decoded
    std::string bound;                     // the packed definition for which the next three were computed
    databases::TableDefinition definition;
    Text id;
    std::vector<std::size_t> key;  // among `columns`; empty if they do not identify a row
    LogPlace place;                // of its last change
  };

  /// A state of the catalog that the log has yet to reach.
  struct PendingCheck {
    CatalogState state;
    EmittedTables emitted;  // when it was read
    Lsn lsn = 0;
    bool is_awaited = false;  // the stream is inconsistent until then
  };

  void describe(std::size_t index, const LogMessage& columns) override;
  void describe_other(const LogMessage& columns) override;
  void take_partition(std::size_t index, const LogMessage& columns, const Transaction& transaction) override;
  void decode(std::size_t index, const LogMessage& change, const Transaction& transaction) override;
  std::vector<Captured> read_catalog() override;
  void reach(Lsn lsn) override;
  void begin(const Transaction& transaction) override;

  void remember(const LogMessage& columns);
  void add_check();
  void check_tables();

  const CaptureProgress& progress(std::size_t index) const { return session().progress()[index]; }
  LoggedTable& logged(std::size_t index) { return logged_[progress(index).table]; }
  void follow_name(std::size_t index, const TableNames::Name& name);
  void bind(std::size_t index);
  void allow_nulls(std::size_t index, const LogMessage& change);
  bool is_applicable(std::size_t index, const LogMessage& change);
  std::optional<DatabaseChange> record_of(std::size_t index, const LogMessage& change);
  DatabaseChange full_record_of(std::size_t index, const LogMessage& change);
  void note_late_change(std::size_t index, const LogMessage& change);
  static RowKey key_of(const LoggedTable& table, const Tuple& row);
  static std::string packed_key(const LoggedTable& table, const Tuple& row);

  const DatabaseLogParts parts_;
  DatabaseTables tables_;
  std::map<std::uint32_t, LoggedTable> logged_;  // by OID
  std::deque<PendingCheck> pending_;

  CatalogProbe probe_{Duration(50)};
  std::optional<Clock::time_point> waiting_since_;  // for the catalog or a copy

  const TransactionSnapshot* copied_snapshot_ = nullptr;  // within read_up_to()
  std::map<std::uint32_t, LateChanges> late_;
};

}  // namespace weir::postgres
