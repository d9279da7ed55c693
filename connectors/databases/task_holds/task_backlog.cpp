#include <weir/connectors/task_backlog.hpp>

#include <algorithm>

#include <weir/base/mapped.hpp>
#include <weir/base/text.hpp>

namespace weir::databases {

TaskBacklog::TaskBacklog(Options options) : options_(std::move(options)) {
  for (const BackloggedChange& change : options_.changes) count(change);
  find_waiting_tables();
}

void TaskBacklog::take(const MirroredChange& change) {
  if (change.event != nullptr && change.event->action == DatabaseAction::Suspend) {
    const bool was_waiting = waiting_.contains(change.table.id);
    std::erase_if(options_.holds, [&](const TaskHold& hold) { return hold.table == change.table.id; });
    if (was_waiting) std::erase_if(options_.changes, [&](const BackloggedChange& other) { return other.table == change.table.id; });
    if (was_waiting) replay();
    return options_.emit(change);
  }
  route(change, {});
  while (bytes_ > options_.most_bytes) relieve();
}

void TaskBacklog::route(const MirroredChange& change, const std::set<SchemaVersion>& approved) {
  const SchemaVersion table = change.table.id;
  const SchemaEvent* const event = change.event;
  if (is_abandoned(table)) {
    if (event != nullptr) discard(*event);
    return;
  }
  if (event != nullptr && !event->keeps_version()) {
    const bool may_await_approval = hold_of(table) == nullptr && !approved.contains(table);
    if (const auto reason = may_await_approval ? options_.log.reason_to_hold(event->describe(), options_.log.behavior()) : std::nullopt)
      set_hold({table, TaskHoldCause::Approval, change.table.definition.id(), *reason});
    if (hold_of(table) != nullptr || !waiting_.empty()) {
      if (event->before) add_links(former_links_, *event->before);
      add_links(former_links_, event->table);
      find_waiting_tables();
    }
  }
  if (waiting_.contains(table)) append(change);
  else options_.emit(change);
}

/// Whoever resumes the table should know that the copy applies such a change, whatever the behavior is.
void TaskBacklog::discard(const SchemaEvent& event) {
  const auto hold = std::ranges::find(options_.holds, event.table.id, &TaskHold::table);
  const SchemaChange change = event.describe();
  if (event.action == DatabaseAction::Drop) options_.holds.erase(hold);
  else if (change.kind == SchemaChange::Kind::Destructive && !std::exchange(hold->has_missed_loss, true))
    hold->reason += ", which needs no approval and makes no archive, although it has missed this change: " + change.text;
}

void TaskBacklog::append(const MirroredChange& change) {
  const SourceTable& table = change.table;
  if (change.event != nullptr) return count(options_.changes.emplace_back(table.id, change.event->packed()));
  if (!backlogged_.contains(table.id))
    count(options_.changes.emplace_back(table.id, SchemaEvent{DatabaseAction::Define, table, table}.packed()));
  count(options_.changes.emplace_back(table.id, std::string(), *change.row));
}

void TaskBacklog::count(const BackloggedChange& change) {
  const std::size_t bytes = sizeof change + change.event.size() + change.row.before.size() + change.row.after.size();
  Backlogged& table = backlogged_[change.table];
  table.bytes += bytes;
  bytes_ += bytes;
  if (change.event.empty()) return;
  const SchemaEvent event = SchemaEvent::unpacked(change.event);
  table.name = event.table.definition.id();
  if (event.before) add_links(former_links_, *event.before);
  add_links(former_links_, event.table);
}

/// Routes the whole backlog again, so that each table advances up to the first change that still has to wait.
void TaskBacklog::replay(const std::set<SchemaVersion>& approved) {
  std::erase_if(options_.holds, [](const TaskHold& hold) { return hold.cause == TaskHoldCause::Approval; });
  backlogged_.clear();
  bytes_ = 0;
  find_waiting_tables();
  std::map<SchemaVersion, SchemaEvent> latest;
  for (const BackloggedChange& change : std::exchange(options_.changes, {})) {
    SchemaEvent& event = latest[change.table];
    if (!change.event.empty()) event = SchemaEvent::unpacked(change.event);
    route({event.table, change.event.empty() ? &change.row : nullptr, change.event.empty() ? nullptr : &event}, approved);
  }
  if (options_.changes.empty()) former_links_ = {};
}

void TaskBacklog::relieve() {
  const auto largest = std::ranges::max_element(backlogged_, {}, [](const auto& table) { return table.second.bytes; });
  const std::set<SchemaVersion> group = group_of(largest->first, all_links());
  const auto paused = std::ranges::find_if(
      options_.holds, [&](const TaskHold& hold) { return hold.cause == TaskHoldCause::Pause && group.contains(hold.table); });
  const std::string overflow = ", and the changes that the job had set aside exceeded " + bytes_text(options_.most_bytes);
  if (paused != options_.holds.end()) return abandon({paused->table}, "it was paused" + overflow);
  if (options_.keeps_every_change) return replay(group);
  abandon(group, "it waited for an approval" + overflow);  // also a table that took the name of the held one, which it must not replace
}

void TaskBacklog::pause(const SourceTable& table) {
  if (is_abandoned(table.id)) return;
  set_hold({table.id, TaskHoldCause::Pause, table.definition.id()});
  options_.log.report_table(table.id, table.definition.id() + " is paused");
  find_waiting_tables();
}

void TaskBacklog::resume(SchemaVersion table, std::string_view name) {
  std::erase_if(options_.holds, [&](const TaskHold& hold) {
    const bool is_resumed = hold.cause == TaskHoldCause::Pause && (hold.table == table || hold.name == name || name_of(hold.table) == name);
    if (is_resumed) options_.log.report_table(hold.table, hold.name + " is no longer paused");
    return is_resumed;
  });
  replay();
}

void TaskBacklog::retry() { replay(); }

void TaskBacklog::abandon(const std::set<SchemaVersion>& tables, const std::string& reason) {
  if (std::ranges::all_of(tables, [&](SchemaVersion table) { return is_abandoned(table); })) return;
  const TableLinks links = all_links();
  std::vector<std::pair<SchemaVersion, std::string>> pending;  // with the reasons
  pending.reserve(tables.size());
  for (const SchemaVersion table : tables) pending.emplace_back(table, reason);
  for (std::size_t next = 0; next < pending.size(); ++next) {
    const SchemaVersion table = pending[next].first;
    if (is_abandoned(table)) continue;
    const std::string why = pending[next].second + "; resuming it copies it again";
    options_.log.report_table(table, name_of(table) + " is held: " + why);
    set_hold({table, TaskHoldCause::Abandoned, name_of(table), why});
    for (const SchemaVersion child : links.children_of(table))
      pending.emplace_back(child, "it misses the cascades of the held table '" + name_of(table) + "'");
  }
  replay();
}

void TaskBacklog::flush() {
  std::erase_if(options_.holds, [](const TaskHold& hold) { return hold.cause == TaskHoldCause::Pause; });
  const std::vector<SchemaVersion> all = map_keys(backlogged_);
  replay({all.begin(), all.end()});
}

std::map<SchemaVersion, api::MirrorTableInfo> TaskBacklog::tables() const {
  std::map<SchemaVersion, api::MirrorTableInfo> tables;
  for (const auto& [table, held] : waiting_) {
    const std::size_t bytes = backlogged_.contains(table) ? backlogged_.at(table).bytes : 0;
    if (!name_of(table).empty()) tables[table] = {name_of(table), api::table_state::kHeld, reason_of_link(name_of(held)), bytes};
  }
  for (const TaskHold& hold : options_.holds) {
    api::MirrorTableInfo& info = tables[hold.table];
    info.name = name_of(hold.table);
    info.state = hold.cause == TaskHoldCause::Pause ? api::table_state::kPaused : api::table_state::kHeld;
    info.reason = hold.cause == TaskHoldCause::Pause ? std::nullopt : std::optional(hold.reason);
  }
  return tables;
}

const TaskHold* TaskBacklog::hold_of(SchemaVersion table) const {
  const auto found = std::ranges::find(options_.holds, table, &TaskHold::table);
  return found == options_.holds.end() ? nullptr : &*found;
}

bool TaskBacklog::is_abandoned(SchemaVersion table) const {
  const TaskHold* const hold = hold_of(table);
  return hold != nullptr && hold->cause == TaskHoldCause::Abandoned;
}

void TaskBacklog::set_hold(TaskHold hold) {
  std::erase_if(options_.holds, [&](const TaskHold& old) { return old.table == hold.table; });
  options_.holds.push_back(std::move(hold));
}

/// Empty for a table that is gone, and has left no changes.
std::string TaskBacklog::name_of(SchemaVersion table) const {
  if (const SourceTable* current = options_.schema.find(table)) return current->definition.id();
  if (backlogged_.contains(table)) return backlogged_.at(table).name;
  return hold_of(table) != nullptr ? hold_of(table)->name : "";
}

void TaskBacklog::add_links(TableLinks& links, const SourceTable& table) const {
  if (options_.repeats_cascades) links.add(table.id, table.definition);
  else links.add_name(table.id, table.definition.database, table.definition.id());
}

TableLinks TaskBacklog::all_links() const {
  TableLinks links = former_links_;
  for (const SourceTable* table : options_.schema.tables()) add_links(links, *table);
  return links;
}

/// The tables that must advance together with it.
std::set<SchemaVersion> TaskBacklog::group_of(SchemaVersion table, const TableLinks& links) const {
  std::set<SchemaVersion> group{table};
  for (std::vector<SchemaVersion> pending{table}; !pending.empty();) {
    const std::set<SchemaVersion> neighbors = links.neighbors_of(pending.back());
    pending.pop_back();
    for (const SchemaVersion other : neighbors) {
      if (!is_abandoned(other) && group.insert(other).second) pending.push_back(other);
    }
  }
  return group;
}

void TaskBacklog::find_waiting_tables() {
  waiting_.clear();
  if (options_.holds.empty()) return;
  const TableLinks links = all_links();
  for (const TaskHold& hold : options_.holds) {
    if (hold.cause == TaskHoldCause::Abandoned || waiting_.contains(hold.table)) continue;
    for (const SchemaVersion table : group_of(hold.table, links)) waiting_.emplace(table, hold.table);
  }
}

}  // namespace weir::databases
