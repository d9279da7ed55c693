#include <weir/connectors/staged_changes.hpp>

namespace weir::databases {
namespace {

constexpr std::int64_t kSkipsCascades = 256;

}  // namespace

void stage_change(std::string& changes, const MirroredChange& change) {
  const auto& [table, row, event] = change;
  if (event != nullptr) {
    stage_number(changes, static_cast<std::int64_t>(event->action));
    return stage_field(changes, event->packed());
  }
  stage_number(changes, static_cast<std::int64_t>(row->action) + (row->skips_cascades ? kSkipsCascades : 0));
  stage_number(changes, static_cast<std::int64_t>(table.id));
  stage_field(changes, (row->is_row() ? row->before : row->table).view());
  stage_field(changes, row->after.view());
}

StagedChange take_change(std::string_view& changes) {
  StagedFields fields(changes);
  const std::int64_t kind = fields.number();
  StagedChange change{.bytes = {}, .row = {static_cast<DatabaseAction>(kind % kSkipsCascades), kind >= kSkipsCascades}};
  if (change.is_row() || change.is_command()) {
    change.table = static_cast<SchemaVersion>(fields.number());
    change.row.before = fields.field();
    change.row.after = fields.field();
  } else {
    change.table = change.event.emplace(SchemaEvent::unpacked(fields.field())).table.id;
  }
  change.bytes = changes.substr(0, changes.size() - fields.bytes_left());
  changes.remove_prefix(change.bytes.size());
  return change;
}

}  // namespace weir::databases
