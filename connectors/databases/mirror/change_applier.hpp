// Writes the changes of one transaction into target tables that already have its DDL. It also repeats the actions of foreign keys that the
// source's log omits.
#pragma once

#include <weir/connectors/table_statements.hpp>

namespace weir::databases {

class ChangeApplier {
 public:
  enum class Sending : std::uint8_t {
    Together,  // the statements of several tables share a round trip
    ByTable,   // a LockTimeout is thrown as the TableFault of its table
  };

  ChangeApplier(const MirrorTarget& target, Sending sending);

  void apply(SchemaVersion table, const RowChange& change);
  /// Repeats only the cascades of the change.
  void apply_cascades(SchemaVersion table, const RowChange& change);
  /// Changes the catalog in memory. All earlier rows must be flushed.
  void apply(const SchemaEvent& event);
  /// Sends all remaining statements.
  void flush();
  /// Forgets them, after a Rejection.
  void discard();

 private:
  using Literals = std::map<std::string, std::string>;  // by the source's column names in lowercase

  struct Reference {
    SchemaVersion child;
    const UnloggedCascade* cascade;
  };
  struct OpenTable {
    TableStatements statements;
    bool is_dropped;
    std::vector<Reference> references = {};  // to this table
  };

  void add_cascades(OpenTable& table, const RowChange& change);
  /// Runs a step that adds statements for the table, and sends them if it is time to.
  void write(SchemaVersion table, const auto& step);
  OpenTable& open(SchemaVersion source);
  /// `after` is null if the parent row was deleted.
  void cascade(const Reference& reference, const Literals& before, const Literals* after);
  std::vector<Literals> referenced_values(const OpenTable& table, const std::string& where);
  void empty(const TargetTable& table, const SchemaEvent& event);
  void send();

  const MirrorTarget& target_;
  const Sending sending_;
  std::set<SchemaVersion> with_cascades_;  // the IDs of the target tables that have had such keys
  std::string unsent_;
  std::map<SchemaVersion, OpenTable> open_;
};

}  // namespace weir::databases
