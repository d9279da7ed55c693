// Decides which tables are held in one transaction, and which of the held ones get their backlog. It contacts no server.
#pragma once

#include <weir/connectors/staged_changes.hpp>
#include <weir/connectors/table_holds.hpp>
#include <weir/connectors/table_links.hpp>

namespace weir::databases {

class HoldPlan {
 public:
  /// `stored` are the holds in the target, including those of other mirrors.
  HoldPlan(const MirrorTarget& target, TableHolds stored, SchemaVersion mirror)
      : target_(target), stored_(std::move(stored)), holds_(stored_), mirror_(mirror) {}

  /// Takes the commands and events of the transaction, in their order. They all take effect at its beginning.
  void take(const StagedChange& change);
  /// Does nothing if the table is paused.
  void hold(SchemaVersion table, TableHold::Cause cause, const std::string& reason);
  /// Call it last. It holds the tables that must advance together with a held one.
  void follow_links();

  const TableHolds& stored() const { return stored_; }
  const TableHolds& holds() const { return holds_; }
  bool is_held(SchemaVersion table) const { return holds_.contains(table); }
  /// The changes of a table that was suspended while it was held are of no use.
  bool is_discarded(SchemaVersion table) const { return discarded_.contains(table); }
  const std::set<SchemaVersion>& discarded() const { return discarded_; }
  /// The tables that were held, and whose backlog is to be applied.
  std::set<SchemaVersion> released() const;

 private:
  void resume(SchemaVersion table, std::string_view name);
  void add_stored_links();
  void discard(SchemaVersion table);
  const TableDefinition* definition_of(SchemaVersion table) const;
  void set_hold(SchemaVersion table, TableHold::Cause cause, const std::string& reason);

  const MirrorTarget& target_;
  const TableHolds stored_;
  TableHolds holds_;
  const SchemaVersion mirror_;
  std::set<SchemaVersion> discarded_;
  std::map<SchemaVersion, TableDefinition> defined_;  // by the events
  TableLinks links_;
};

}  // namespace weir::databases
