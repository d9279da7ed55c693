// DDL commits implicitly in MySQL, so a sequence of statements is not atomic. A mirror commits the sequence to a journal table together with
// its catalog, and then runs and removes one statement after another. Only DDL that was started can have an unknown outcome. It is
// repeated, and an error that shows it to be done is ignored.
//
// A statement that fails stays in the journal with the later ones of its table. A comment before each statement names that table, and
// then also has the error:
//
//   statement := ["/* " table [" " base64 of the error] " */ "] text         Weir 0.21 wrote no comment
//
// The caller holds the lock of the database, which the server releases only when the previous holder's statement has ended.
#pragma once

#include <weir/connectors/target_database.hpp>
#include <weir/mysql/connection.hpp>

namespace weir::mysql {

class DdlJournal {
 public:
  /// Creates the table if it is missing. Borrows the connection.
  explicit DdlJournal(Connection& server);

  /// Within a transaction.
  void add(const std::vector<databases::TableStatement>& statements);
  void discard(databases::SchemaVersion table);
  /// Outside of a transaction. Skips the tables with a failed statement, unless they are in `retried`.
  void complete(const std::set<databases::SchemaVersion>& retried = {});
  /// As of the last complete().
  const std::map<databases::SchemaVersion, std::string>& failures() const { return failures_; }
  /// Whether the last complete() has met a lock timeout on the table.
  bool is_locked(databases::SchemaVersion table) const { return locked_.contains(table); }

 private:
  Connection& server_;
  std::map<databases::SchemaVersion, std::string> failures_;
  std::set<databases::SchemaVersion> locked_;
};

}  // namespace weir::mysql
