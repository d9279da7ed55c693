// Tells a verification which rows the stream has changed while it compares them, and puts its repairs into the stream. Any thread.
#pragma once

#include <atomic>
#include <map>
#include <mutex>
#include <unordered_set>

#include <weir/connectors/database_change.hpp>

namespace weir::databases {

class ChangeWatch {
 public:
  using Identities = std::unordered_set<std::string>;  // see identity_of_row()

  struct Repair {
    std::string identity;
    DatabaseChange change;
  };

  // For the task.
  /// Takes every record that the source emits, except for repairs.
  void observe(const DatabaseChange& change);
  /// Appends the repairs of the rows that have not changed since start(). They must be emitted before any later record.
  void take_repairs(std::vector<DatabaseChange>& records);

  // For the verifier.
  /// Forgets all that was observed.
  void start(const std::vector<TableDefinition>& tables);
  void stop() { start({}); }
  /// The number of the latest Mark.
  std::uint64_t mark() const { return mark_; }
  /// The rows of each table that have changed since start().
  std::map<std::string, Identities> changed_rows() const;
  /// Whether the table has changed in a way that its rows do not show, as by DDL, or has more changes than can be remembered.
  bool is_disturbed(const std::string& table) const;
  /// Has later changes of rows ignored, which is enough for comparing rows but not for repairing them.
  void ignore_rows();
  void repair(std::vector<Repair> repairs);
  bool has_repairs() const;

 private:
  struct Watched {
    TableDefinition definition;
    Identities changed = {};
    bool is_disturbed = false;
  };

  std::atomic<bool> is_active_ = false;
  std::atomic<std::uint64_t> mark_ = 0;
  mutable std::mutex mutex_;
  std::map<std::string, Watched, std::less<>> tables_;
  std::size_t bytes_ = 0;
  bool ignores_rows_ = false;
  std::vector<Repair> repairs_;
};

}  // namespace weir::databases
