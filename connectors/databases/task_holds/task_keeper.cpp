#include <weir/connectors/task_keeper.hpp>

#include <weir/base/operator_warning.hpp>
#include <weir/connectors/task_backlog.hpp>
#include <weir/state/annotations.hpp>

namespace weir::databases {
namespace {

bool keeps_every_change(const TaskKeeperOptions& options) {
  return options.policy.table_errors == TableErrors::Fail || (options.is_history && options.policy.table_errors == TableErrors::Auto);
}

class TaskKeeper final : public TableKeeper {
 public:
  TaskKeeper(const Parts& parts, TaskKeeperOptions options)
      : parts_(parts),
        options_(std::move(options)),
        letters_(parts.context, parts.sink, options_.policy.invalid_values, options_.letters),
        backlog_({.holds = parts.context.state().list<TaskHold>("held tables", ChunkKind::Union),
                  .changes = parts.context.state().list<BackloggedChange>("backlog", ChunkKind::Union),
                  .schema = parts.schema,
                  .log = parts.log,
                  .emit = [this](const MirroredChange& change) { stage(change); },
                  .repeats_cascades = options_.repeats_cascades,
                  .keeps_every_change = keeps_every_change(options_)}),
        truncated_(parts.context.state().list<SchemaVersion>(annotation_name("truncated tables"), ChunkKind::Union)) {}

  void take(const MirroredChange& change) override {
    switch (change.event != nullptr ? change.event->action : change.row->action) {
      case DatabaseAction::CopyEnd: return;
      case DatabaseAction::Pause: return backlog_.pause(change.table);
      case DatabaseAction::Resume: return backlog_.resume(change.table.id, change.row->table.view());
      case DatabaseAction::Mark: return stage_mark(change);
      default: return backlog_.take(change);
    }
  }

  void take_refusal(const RefusedRow& row) override {
    if (row.text == std::exchange(last_refusal_, row.text)) return;
    for (const SourceTable* table : parts_.schema.tables()) {
      if (options_.refusal_text(table->definition) == row.text) return backlog_.abandon({table->id}, row.message);
    }
    warn(parts_.context.name(), "changes were discarded that belong to no current table: " + row.message);
  }

  bool tend(ProcessingTime /*now*/) override {
    last_refusal_.clear();
    const bool is_retried = std::exchange(behavior_, parts_.log.behavior()) != parts_.log.behavior() && backlog_.has_changes();
    if (is_retried) backlog_.retry();
    return abandon_failed_tables() || is_retried;
  }

  std::vector<api::MirrorTableInfo> tables() const override {
    std::map<SchemaVersion, api::MirrorTableInfo> tables = backlog_.tables();
    for (const SchemaVersion table : truncated_) tables.insert({table, {.name = {}, .reason = kKeepsTruncatedRows}});
    for (const auto& [table, count] : letters_.count()) tables[table].dead_letters = count;
    std::vector<api::MirrorTableInfo> named;
    for (auto& [id, info] : tables) {
      if (const SourceTable* table = parts_.schema.find(id)) info.name = table->definition.id();
      if (!info.name.empty()) named.push_back(std::move(info));
    }
    return named;
  }

  void before_snapshot() override { letters_.before_snapshot(); }
  void finish() override { backlog_.flush(); }

 private:
  void stage(const MirroredChange& change) {
    if (change.event == nullptr) return letters_.stage(change.table, *change.row);
    const SchemaEvent& event = *change.event;
    if (event.action != DatabaseAction::Suspend) parts_.sink.add(&change);
    if (!event.removes_rows()) return;
    letters_.remove_all(event.table.id);
    std::erase(truncated_, event.table.id);
    if (event.action == DatabaseAction::Truncate && options_.keeps_truncated_rows && parts_.log.behavior() != SchemaChangeBehavior::Evolve)
      truncated_.push_back(event.table.id);
  }

  void stage_mark(const MirroredChange& change) {
    if (!options_.takes_marks) return;
    std::string incomplete;
    for (const auto& [table, info] : backlog_.tables()) pack_number(incomplete, table);
    for (const SourceTable* table : parts_.schema.tables()) {
      if (table->is_copying) pack_number(incomplete, table->id);
    }
    DatabaseChange mark = *change.row;
    mark.before = incomplete;
    const MirroredChange staged{change.table, &mark, nullptr};
    parts_.sink.add(&staged);
  }

  bool abandon_failed_tables() {
    const auto failed = parts_.board.tables().tables;
    if (failed.empty()) return false;
    if (failed.contains(letters_.version())) letters_.forget_table();
    bool has_changed = false;
    for (const SourceTable* table : parts_.schema.tables()) {
      if (!failed.contains(table->version) || !abandoned_.insert(table->version).second) continue;
      backlog_.abandon({table->id}, failed.at(table->version).reason.value_or(""));
      has_changed = true;
    }
    return has_changed;
  }

  const Parts parts_;
  const TaskKeeperOptions options_;
  TaskLetters letters_;
  TaskBacklog backlog_;
  std::vector<SchemaVersion>& truncated_;         // the tables that keep truncated rows
  std::optional<SchemaChangeBehavior> behavior_;  // at the last retry
  std::set<SchemaVersion> abandoned_;             // the versions on the board that were handled
  std::string last_refusal_;                      // so that a run of refusals needs one search
};

}  // namespace

MakeTableKeeper task_keeper(TaskKeeperOptions options) {
  return [options = std::move(options)](const TableKeeper::Parts& parts) { return std::make_unique<TaskKeeper>(parts, options); };
}

}  // namespace weir::databases
