// Holds tables of a mirror in the state of its sink, for a target that cannot store their changes. A checkpoint thus has each change either
// here or among the staged ones. It contacts no server. For the task's thread.
//
// The backlog is limited. If it overflows, the table with the largest share leaves it. That table is then *abandoned*: its changes are
// discarded until the source copies it again. With `keeps_every_change`, a change that awaits approval is passed on instead, and the whole
// sink waits for it.
#pragma once

#include <weir/connectors/table_keeper.hpp>
#include <weir/connectors/table_links.hpp>

namespace weir::databases {

/// Savepoints hold the numbers.
enum class TaskHoldCause : std::uint8_t { Pause, Approval, Abandoned };
WEIR_ENUM(TaskHoldCause, Pause, Approval, Abandoned);

struct TaskHold {
  SchemaVersion table = 0;  // the SourceTable::id
  TaskHoldCause cause = TaskHoldCause::Pause;
  std::string name = {};
  std::string reason = {};
  bool has_missed_loss = false;  // a destructive change was discarded
};
WEIR_LAZY_RECORD(TaskHold, table, cause, name, reason, has_missed_loss);

/// The first one of each table is an event, which has the definition of the rows that follow.
struct BackloggedChange {
  SchemaVersion table = 0;
  std::string event = {};  // SchemaEvent::packed(); empty for a row
  DatabaseChange row = {};
};
WEIR_LAZY_RECORD(BackloggedChange, table, event, row);

class TaskBacklog {
 public:
  /// The references outlive the backlog.
  struct Options {
    std::vector<TaskHold>& holds;
    std::vector<BackloggedChange>& changes;
    const SourceSchema& schema;
    SchemaChangeLog& log;
    std::function<void(const MirroredChange&)> emit;
    bool repeats_cascades = false;  // the target does
    bool keeps_every_change = false;
    std::size_t most_bytes = kStagedBytes;
  };

  explicit TaskBacklog(Options options);

  /// Takes a row, or an event other than CopyEnd, and emits it unless its table is held.
  void take(const MirroredChange& change);
  void pause(const SourceTable& table);
  /// The name also stands for a paused table that has since lost it in the source.
  void resume(SchemaVersion table, std::string_view name);
  /// Emits the changes that no longer await approval.
  void retry();
  /// Also abandons the tables into which their changes cascade.
  void abandon(const std::set<SchemaVersion>& tables, const std::string& reason);
  /// Emits all changes.
  void flush();

  bool has_changes() const { return !options_.changes.empty(); }
  /// The tables that are held or paused, by ID.
  std::map<SchemaVersion, api::MirrorTableInfo> tables() const;

 private:
  struct Backlogged {
    std::string name;
    std::size_t bytes = 0;
  };

  void route(const MirroredChange& change, const std::set<SchemaVersion>& approved);
  void discard(const SchemaEvent& event);
  void append(const MirroredChange& change);
  void count(const BackloggedChange& change);
  void replay(const std::set<SchemaVersion>& approved = {});
  void relieve();

  const TaskHold* hold_of(SchemaVersion table) const;
  bool is_abandoned(SchemaVersion table) const;
  void set_hold(TaskHold hold);
  std::string name_of(SchemaVersion table) const;
  void add_links(TableLinks& links, const SourceTable& table) const;
  TableLinks all_links() const;
  std::set<SchemaVersion> group_of(SchemaVersion table, const TableLinks& links) const;
  void find_waiting_tables();

  const Options options_;
  std::map<SchemaVersion, Backlogged> backlogged_;
  std::size_t bytes_ = 0;
  TableLinks former_links_;                         // of the definitions that tables have had while others were held
  std::map<SchemaVersion, SchemaVersion> waiting_;  // the tables whose changes are appended, each with the table that has the hold
};

}  // namespace weir::databases
