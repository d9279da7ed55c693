// The rows that a target has rejected, in a table of that target. There is one dead letter for each key, and it is deleted when a later
// change of that row succeeds. The table thus lists the rows that differ now. Identical keyless rows share a letter that counts them,
// and their refused deletions share another one.
#pragma once

#include <weir/connectors/table_statements.hpp>

namespace weir::databases {

class DeadLetters {
 public:
  /// See MirrorBoard::mirror().
  DeadLetters(TargetDatabase& database, SchemaVersion mirror) : database_(database), mirror_(mirror) {}

  /// The number of rejected rows of each source table.
  std::map<SchemaVersion, std::uint64_t> count();
  /// Replaces the dead letter of the change's old row, if there is one.
  void add(const SourceTable& table, const RowChange& change, const std::string& error);
  /// Removes one copy of a row that the target lacks. Returns false if there is no such letter.
  bool remove_copy(const SourceTable& table, std::string_view row);
  /// The next flush() removes one copy from each dead letter that a change, which the target has got, has made obsolete.
  void resolve(const SourceTable& table, const RowChange& change);
  void flush();
  void remove_all(SchemaVersion table);

 private:
  TargetDatabase& database_;
  const SchemaVersion mirror_;
  std::vector<std::string> resolved_;
};

}  // namespace weir::databases
