// A connection to the database into which a mirror writes. It lives on the sink's thread, and throws as a Publisher does.
#pragma once

#include <map>

#include <weir/connectors/database_session.hpp>
#include <weir/connectors/target_dialect.hpp>

namespace weir::databases {

struct ExistingTable {
  std::map<std::string, std::string> types;  // by column; empty if there is no such table
  std::vector<std::string> key;
};

class TargetDatabase {
 public:
  using Rows = std::vector<std::vector<std::optional<std::string>>>;

  struct Properties {
    std::string title;   // "MySQL at db:3306"
    std::string server;  // see server_identity_query()
    std::string database;
    std::string catalog;  // the table (id, checksum, entry) of the TargetCatalog, which exists
    bool has_transactional_ddl = false;
  };

  virtual ~TargetDatabase() = default;
  virtual const Properties& properties() const = 0;
  virtual const TargetDialect& dialect() const = 0;

  virtual Rows run(const std::string& statements) = 0;
  virtual ExistingTable describe(const TargetName& table) = 0;
  /// "scope/id", where the ID differs for a table that has taken the name of another. IDs of different scopes cannot be compared, as after
  /// a restore of the whole database. Empty if there is no such table.
  virtual std::string identity_of(const TargetName& table) = 0;
  /// Whether the table has a unique index besides its primary key.
  virtual bool has_unique_index(const TargetName& table) = 0;

  /// Begins a transaction, and keeps other mirrors out of the database until commit().
  virtual void begin() = 0;
  /// Runs DDL. If that is not transactional, this commits the transaction together with a journal of the statements, runs them, and begins
  /// another transaction. After a failure, the next begin() completes the journal.
  virtual void alter(const Statements& statements) = 0;
  virtual void commit() = 0;

  /// See publisher.hpp. 0 if the lane has no marker.
  virtual std::uint64_t marker(const std::string& lane) = 0;
  virtual void set_marker(const Parcel& parcel) = 0;
  /// For its spill table only.
  virtual DatabaseSession& spill_session() = 0;
};

}  // namespace weir::databases
