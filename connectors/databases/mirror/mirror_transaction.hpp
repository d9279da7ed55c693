// One attempt to commit the changes of a mirror in a database.
//
// Most transactions have only rows, and take one pass over the changes. At the first event or command, that pass stops writing and only
// collects them. It is then rolled back, the DDL runs, and a second pass writes all rows into the final tables.
//
// A fault of one table ends the attempt, and the next one holds that table from the beginning. A table therefore never shows a part of a
// source transaction. A lock timeout in a batch of several tables first has the next attempt send each table's statements separately.
#pragma once

#include <deque>

#include <weir/connectors/change_writer.hpp>
#include <weir/connectors/hold_plan.hpp>

namespace weir::databases {

class MirrorTransaction {
 public:
  /// Passes all parcels that are due to take(). It may be called several times.
  using ReadParcels = std::function<void()>;

  /// What the attempts of one transaction have found out, and what the publisher knows.
  struct Knowledge {
    SchemaVersion mirror = 0;
    std::set<SchemaVersion> with_letters = {};
    TableHolds faults = {};     // only their causes and reasons
    bool has_met_lock = false;  // that timed out
  };

  MirrorTransaction(const MirrorTarget& target, SchemaChangeLog& log, Knowledge& knowledge)
      : target_(target), log_(log), knowledge_(knowledge), backlog_(target.database), letters_(target.database, knowledge.mirror) {}

  /// Returns false if it has found new faults, and has rolled back.
  bool run(const ReadParcels& read);
  /// As Publisher::publish().
  std::uint64_t take(const Parcel& parcel);
  /// Whether the current pass is the one that will be committed.
  bool is_writing() const { return writer_.has_value(); }

  struct Outcome {
    bool has_left_changes = false;   // for another transaction, because this one has taken as many locks as it may
    bool creates_mirror = false;     // the changes begin with the mirror's first table
    bool may_change_states = false;  // of tables, or their dead letters
    std::vector<SchemaChange> changes = {};
    std::vector<std::string> warnings = {};
    std::map<SchemaVersion, std::string> rejections = {};  // see ChangeWriter
  };
  const Outcome& outcome() const { return outcome_; }

 private:
  /// Ends a pass before the last parcel.
  struct LockLimitReached {};

  bool write(const ReadParcels& read);
  void open_writer();
  void read_pass(const ReadParcels& read);
  bool prepare();
  void plan_holds();
  bool plan_ddl(const std::vector<SchemaEvent>& events);
  void finish();
  [[noreturn]] void throw_fault_of(const ConstraintViolation& violation) const;
  void alter(const std::vector<TableStatement>& statements);

  std::string_view unpublished_changes(const Parcel& parcel);
  bool has_lock_for(const StagedChange& change);
  void take(const StagedChange& change);
  void add_fault(SchemaVersion table, TableHold::Cause cause, const std::string& reason);
  void set_marker(const std::string& lane, std::uint64_t number);

  const MirrorTarget& target_;
  SchemaChangeLog& log_;
  Knowledge& knowledge_;
  Backlog backlog_;
  DeadLetters letters_;
  std::optional<HoldPlan> holds_;
  std::optional<ChangeWriter> writer_;  // empty while the first pass only collects

  bool is_first_pass_ = true;
  std::vector<StagedChange> collected_;         // events and commands
  std::deque<std::string> collected_bytes_;     // to which those refer, since they outlive their parcels
  std::map<SchemaVersion, std::size_t> locks_;  // an estimate, by source table
  std::size_t all_locks_ = 0;
  std::uint64_t held_bytes_ = 0;      // of the changes for tables that were held
  std::set<SchemaVersion> released_;  // whose backlog is applied up to `last_commit_`
  std::int64_t last_commit_ = 0;
  Outcome outcome_;
};

}  // namespace weir::databases
