// Decides which tables of a database are captured: it adds the new ones, begins their copies, and suspends those that have a fault or are
// skipped. It lives as long as a connection. For the thread of a feed.
#pragma once

#include <weir/postgres/database_publication.hpp>
#include <weir/postgres/schema_changes.hpp>

namespace weir::postgres {

/// TableDefinition::id()
std::string table_name_of(const CaptureProgress& table);

/// A table in the stream at some time.
struct EmittedTable {
  std::string definition;
  bool is_begun = false;
};
using EmittedTables = std::map<std::uint32_t, EmittedTable>;  // by OID

class DatabaseTables {
 public:
  using HandOn = std::function<void(Captured)>;

  DatabaseTables(const CaptureSession& session, const MirrorSourceOptions& options, const HandOn& hand_on)
      : session_(session), hand_on_(hand_on), names_(session, hand_on), schema_(session, options, hand_on) {}

  TableNames& names() { return names_; }
  SchemaChanges& schema() { return schema_; }
  EmittedTables emitted() const;
  /// The log must have been read up to that state. `before` are the tables when it was read. The state may be too old for one that the log
  /// has redefined or invalidated since.
  void follow(const Connect& server, const CatalogState& state, const EmittedTables& before);
  /// Returns the table's index, after adding it if necessary. A table that has a fault is suspended.
  std::size_t admit(const CatalogState& state, const SourceTable& table);
  void begin_copy(std::size_t index, const SourceTable& table, Lsn position);

  /// Suspends a table whose copy the server has refused. It is tried again some minutes later.
  void refuse(std::size_t index, const std::string& why);
  /// These do nothing for an unknown table.
  void copy_again(const std::string& table) { suspend(table, {table}); }
  void skip(const std::string& table) { suspend(table, {table, {}, true}); }

 private:
  const SlotProgress& progress() const { return session_.progress(); }
  void suspend(const std::string& table, CaptureStep::Suspended step);
  void suspend(std::size_t index, CaptureStep::Suspended step);

  const CaptureSession& session_;
  const HandOn hand_on_;
  TableNames names_;
  SchemaChanges schema_;
  std::map<std::uint32_t, std::chrono::steady_clock::time_point> refused_until_;
};

}  // namespace weir::postgres
