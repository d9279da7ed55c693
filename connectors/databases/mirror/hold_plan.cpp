#include <weir/connectors/hold_plan.hpp>

#include <algorithm>

namespace weir::databases {

void HoldPlan::take(const StagedChange& change) {
  using enum TableHold::Cause;
  const DatabaseAction action = change.row.action;
  if (change.event) links_.add(change.table, defined_[change.table] = change.event->table.definition);
  if (action == DatabaseAction::Pause) {
    set_hold(change.table, Pause, {});
  } else if (action == DatabaseAction::Resume) {
    resume(change.table, change.row.before);
  } else if (action == DatabaseAction::Suspend) {
    discard(change.table);
  } else if (change.event && !change.event->before) {  // a job that starts without state replaces the tables that its predecessor holds
    const TableDefinition& table = change.event->table.definition;
    for (const auto& [id, hold] : stored_) {
      if (hold.mirror != mirror_ && hold.name == table.id() && hold.database == table.database) discard(id);
    }
  }
}

/// Without a name, this is the periodic retry. A name also stands for a paused table that has since lost it in the source.
void HoldPlan::resume(SchemaVersion table, std::string_view name) {
  using enum TableHold::Cause;
  std::erase_if(holds_, [&](const auto& entry) {
    const TableHold& hold = entry.second;
    const bool awaits_user = hold.cause == Pause || (hold.cause == Approval && target_.behavior == SchemaChangeBehavior::Exception);
    if (hold.mirror != mirror_) return false;
    return name.empty() ? !awaits_user : entry.first == table || hold.name == name || hold.cause == Link;
  });
}

void HoldPlan::discard(SchemaVersion table) {
  if (holds_.erase(table) > 0 || stored_.contains(table)) discarded_.insert(table);
}

void HoldPlan::hold(SchemaVersion table, TableHold::Cause cause, const std::string& reason) {
  const auto found = holds_.find(table);
  if (!is_discarded(table) && (found == holds_.end() || found->second.cause != TableHold::Cause::Pause)) set_hold(table, cause, reason);
}

void HoldPlan::set_hold(SchemaVersion table, TableHold::Cause cause, const std::string& reason) {
  TableHold hold = stored_.contains(table) ? stored_.at(table) : TableHold{.mirror = mirror_};
  hold.cause = cause;
  hold.reason = reason;
  if (const TableDefinition* definition = definition_of(table)) {
    hold.name = definition->id();
    hold.database = definition->database;
  }
  holds_[table] = std::move(hold);
}

const TableDefinition* HoldPlan::definition_of(SchemaVersion table) const {
  if (const auto found = defined_.find(table); found != defined_.end()) return &found->second;
  if (stored_.contains(table)) return nullptr;  // the catalog lacks the events in its backlog
  const std::vector<TargetTable*> tables = target_.catalog.tables_of(table);
  return tables.empty() ? nullptr : &tables.front()->source.definition;
}

void HoldPlan::add_stored_links() {
  for (const auto& [id, table] : target_.catalog.tables) {
    if (!table.has_ended) links_.add(table.source.id, table.source.definition);
  }
  for (const auto& [id, hold] : stored_) {
    for (const std::string& name : hold.names) links_.add_name(id, hold.database, name);
    for (const std::string& parent : hold.parents) links_.add_parent(id, hold.database, parent);
  }
}

void HoldPlan::follow_links() {
  std::vector<SchemaVersion> pending;
  for (const auto& [id, hold] : holds_) {
    if (hold.mirror == mirror_) pending.push_back(id);
  }
  if (!pending.empty()) add_stored_links();
  while (!pending.empty()) {
    const SchemaVersion table = pending.back();
    pending.pop_back();
    TableHold& hold = holds_.at(table);
    hold.names.merge(links_.names_of(table));
    hold.parents.merge(links_.parents_of(table));
    for (const SchemaVersion other : links_.neighbors_of(table)) {
      if (is_held(other) || is_discarded(other)) continue;
      set_hold(other, TableHold::Cause::Link, reason_of_link(hold.name));
      pending.push_back(other);
    }
  }
}

std::set<SchemaVersion> HoldPlan::released() const {
  std::set<SchemaVersion> tables;
  for (const auto& [id, hold] : stored_) {
    if (!is_held(id) && !is_discarded(id)) tables.insert(id);
  }
  return tables;
}

}  // namespace weir::databases
