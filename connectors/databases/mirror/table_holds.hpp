// The tables of a mirror that are held, and their backlog: the changes that they have missed. Both are rows of one table in the target, so
// they are committed with the rows of the other tables, and take no room in the job's state.
//
//   place 0    content := base64 of the packed row (cause, reason, name, database, name*, (NULL, parent)*)
//   place > 0  content := base64 of a part of a sequence of changes (staged_changes.hpp); all parts with one commit number are complete
#pragma once

#include <weir/connectors/target_database.hpp>

namespace weir::databases {

struct TableHold {
  /// The backlog stores the numbers.
  enum class Cause : std::uint8_t {
    Error,
    Approval,    // of a schema change
    Pause,       // by a command
    Link,        // it shares a name or a cascading foreign key with a table that is held
    CatchingUp,  // its backlog is too large for one transaction
    Lock,        // another session has locked it
  };

  Cause cause = Cause::Error;
  std::string reason = {};
  std::string name = {};  // TableDefinition::id()
  std::string database = {};
  SchemaVersion mirror = 0;            // see MirrorBoard::mirror()
  std::set<std::string> names = {};    // all that the table has had since it was held
  std::set<std::string> parents = {};  // likewise, of its cascading foreign keys

  friend bool operator==(const TableHold&, const TableHold&) = default;
};
using TableHolds = std::map<SchemaVersion, TableHold>;  // by SourceTable::id

class Backlog {
 public:
  using TakeChanges = std::function<void(std::string_view changes)>;

  explicit Backlog(TargetDatabase& database) : database_(database) {}

  TableHolds read_holds();
  /// Deletes the backlog of a table whose hold is removed.
  void write_holds(const TableHolds& before, const TableHolds& after);
  std::map<SchemaVersion, std::uint64_t> bytes_by_table();

  /// The changes of all tables keep their order.
  void append(SchemaVersion table, std::string_view change);
  void flush();
  /// Forgets the changes that were appended, after a rollback.
  void discard();

  /// The end of the oldest transactions of these tables that together have about so many bytes, and whether later ones follow.
  std::pair<std::int64_t, bool> oldest_transactions(const std::set<SchemaVersion>& tables, std::uint64_t bytes);
  /// Calls `take` with whole changes, in their order.
  void read(const std::set<SchemaVersion>& tables, std::int64_t last_commit, const TakeChanges& take);
  void remove(const std::set<SchemaVersion>& tables, std::int64_t last_commit);

 private:
  void insert(std::string_view part);

  TargetDatabase& database_;
  SchemaVersion table_ = 0;  // of the unwritten changes
  std::string unwritten_;
  std::string values_;
  std::int64_t commit_ = 0;  // 0 until the transaction has written a part
  std::int64_t place_ = 0;
};

}  // namespace weir::databases
