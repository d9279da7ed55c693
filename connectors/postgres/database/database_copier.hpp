// Copies the rows of the tables of a whole database. For the thread of a feed.
//
// The first copy uses the snapshot of a new replication slot, at which the job's position begins. Creating a slot waits for every open
// transaction of the server, so all later copies use ordinary snapshots instead, in *slices*:
//
//   1. Take a snapshot, and then the end of the log.
//   2. Read the log up to that end, and keep the changes that the snapshot does not see (late_changes.hpp).
//   3. Emit the next rows, with those changes, for some seconds. They have the state of the log's position, like all rows before them.
//
// The log continues between two slices. A table without a key cannot continue under another snapshot, so it is copied in one slice.
#pragma once

#include <weir/postgres/database_log.hpp>

namespace weir::postgres {

/// Whether a table, column or schema was dropped or renamed after the catalog was read.
bool is_concurrent_ddl(const ServerRefusal& refusal);

/// On a replication connection, in a job that has no position.
void copy_database(Connection& server, CaptureSession& session, const DatabaseLogParts& parts, const CatalogState& published);

class DatabaseCopier {
 public:
  DatabaseCopier(CaptureSession& session, DatabaseLog& log, SourceCatalog& catalog, const MirrorSourceOptions& options)
      : session_(session), log_(log), catalog_(catalog), options_(options) {}

  /// Returns false if no table can be copied now.
  bool copy_slice();

 private:
  std::map<std::uint32_t, Lsn> choose_tables();
  bool has_old_writers(const CaptureProgress& table, const std::multimap<std::uint32_t, std::string>& writers);
  bool copy_table(const SourceTable& table, const LateChanges& late, std::optional<std::chrono::steady_clock::time_point> deadline);

  CaptureSession& session_;
  DatabaseLog& log_;
  SourceCatalog& catalog_;
  const MirrorSourceOptions& options_;
  std::unique_ptr<Connection> server_;  // while there are tables to copy
  /// By OID and the position at which its copy began: the transactions that were writing to a table then, and still are.
  std::map<std::pair<std::uint32_t, Lsn>, std::set<std::string>> old_writers_;
  std::set<std::pair<std::uint32_t, Lsn>> ready_;
};

}  // namespace weir::postgres
