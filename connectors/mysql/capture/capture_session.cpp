#include <weir/mysql/capture_session.hpp>

#include <algorithm>

#include <weir/encoding/ascii.hpp>
#include <weir/mysql/keeping_policy.hpp>

namespace weir::mysql::cdc {
namespace {

NamePattern::Case name_case(const SourceServer& server) {
  return server.dialect().folds_names ? NamePattern::Case::Ignored : NamePattern::Case::Sensitive;
}

}  // namespace

bool CaptureSession::selects(const Scan& scan, const std::string& database) const {
  if (scan.reads_parents()) return false;
  const bool is_system = database == "mysql" || database == "sys" || database == "information_schema" || database == "performance_schema";
  return (scan.database.is_literal() || !is_system) && scan.database.matches(database, name_case(server));
}

bool CaptureSession::selects(const Scan& scan, const TableName& name) const {
  if (scan.reads_parents()) return kept_parents().contains(name);
  return selects(scan, name.database) && scan.table.matches(name.table, name_case(server)) &&
         (scan.table.is_literal() || databases::is_selected(scan.filter, {}, name.table));
}

const Scan& CaptureSession::scan(const std::string& name) const { return *std::ranges::find(options.scans, name, &Scan::name); }

const TrackedTable* CaptureSession::find(const TableName& name) const {
  const auto found = state.tables.find(name.text());
  return found == state.tables.end() ? nullptr : &found->second;
}

TrackedTable& CaptureSession::edit(const TableName& name) {
  const std::string key = name.text();
  batch.update.tables.try_emplace(key);
  TrackedTable& table = state.tables[key];
  table.name = name;
  return table;
}

void CaptureSession::forget(const TableName& name) {
  const std::string key = name.text();
  batch.update.tables.try_emplace(key);
  state.tables.erase(key);
  ++version;
}

Ancestors CaptureSession::ancestors(const TrackedTable& table) const {
  Ancestors found;
  if (table.schema.foreign_keys.empty() || server.logs_cascades()) return found;
  for (std::vector<const TrackedTable*> children{&table}; !children.empty();) {
    const TrackedTable* child = children.back();
    children.pop_back();
    for (const ForeignKey& key : child->schema.foreign_keys) {
      if (!key.cascades()) continue;
      if (const TrackedTable* parent = find(key.parent); parent != nullptr && !found.contains(key.parent)) children.push_back(parent);
      std::set<std::string>& columns = found[key.parent];
      if (key.on_update == databases::ReferentialAction::None) continue;
      for (const std::string& column : key.parent_columns) columns.insert(ascii::lowercase(column));
    }
  }
  return found;
}

std::vector<const TrackedTable*> CaptureSession::descendants(const TableName& name) const {
  std::vector<const TrackedTable*> found;
  for (const auto& [key, table] : state.tables) {
    if (ancestors(table).contains(name)) found.push_back(&table);
  }
  return found;
}

void CaptureSession::suspect_descendants(const TableName& name, databases::Suspicion suspicion) const {
  for (const TrackedTable* table : descendants(name)) {
    if (!table->scans.empty()) capture.mailbox->suspect(databases::table_id({}, table->name.table), suspicion);
  }
}

/// The capture tracks the DDL only of the databases that it reads.
bool CaptureSession::can_follow(const TableName& child, const ForeignKey& key) const {
  return key.cascades() && key.parent.database == child.database && !server.logs_cascades();
}

std::set<TableName> CaptureSession::kept_parents() const {
  std::set<TableName> parents;
  for (const auto& [text, table] : state.tables) {
    for (const ForeignKey& key : table.schema.foreign_keys) {
      if (can_follow(table.name, key) && table.is_kept()) parents.insert(key.parent);
    }
  }
  return parents;
}

bool CaptureSession::holds_tables() const { return options.mirror && options.mirror->table_errors != TableErrors::Fail; }

void CaptureSession::emit(const Scan& scan, const TableName& name, DatabaseAction action, std::string_view definition) {
  batch.groups.push_back({std::make_shared<RowShape>(scan, name, TableSchema()), time});
  batch.add(action, {}, definition);
}

const LogPosition& CaptureSession::position() {
  if (state.position.gtids) state.position.gtids = gtids.text();
  return state.position;
}

void CaptureSession::flush() {
  position();
  batch.update.fill_from(state);
  const StateUpdate update = batch.update;
  CapturedBatch next;
  next.rows.reserve(std::min(batch.rows.size() + batch.rows.size() / 8, 2 * kBatchBytes));
  next.entries.reserve(batch.entries.size());
  const std::size_t bytes = batch.rows.capacity() + batch.entries.capacity() * sizeof(CapturedBatch::Entry);
  feed.push(std::exchange(batch, std::move(next)), bytes, [this] { measure_lag(); });
  update.apply_to(capture.published);
  KeepingPolicy(*this).relieve_overflow();
}

void CaptureSession::measure_lag() {
  using namespace std::chrono;
  if (steady_clock::now() < next_measurement_ || offset.file.empty()) return;
  next_measurement_ = steady_clock::now() + seconds(1);
  log_end = server.log_end();
  std::uint64_t bytes = 0;
  for (const LogOffset& end : log_end.file == offset.file ? std::vector{log_end} : server.log_files()) {
    if (end > offset) bytes += end.offset - (end.file == offset.file ? offset.offset : 0);
  }
  const Duration age = duration_cast<Duration>(system_clock::now().time_since_epoch()) - Duration(time.ms);
  const Duration lag = bytes == 0 || time.ms == 0 || feed.caught_up() ? Duration(0) : std::max(age, Duration(0));
  capture.lag_bytes = static_cast<std::int64_t>(bytes);
  capture.lag_ms = lag.count();
  const std::optional<Duration> retention = server.retention();
  if (!retention) return;
  if (const auto cell = capture.metric("binlog_retention_left_seconds", MetricKind::Gauge))
    cell->value = duration<double>(*retention - lag).count();
  if (*retention == Duration(0))
    capture.warn_once(server.title() + " deletes its binary log as soon as it can, so the job cannot resume after a pause; run CALL " +
                      "mysql.rds_set_configuration('binlog retention hours', 168)");
  else if (lag > *retention / 2)
    capture.warn_once("the job is behind by more than half of the time for which " + server.title() +
                      " keeps its binary log; raise binlog_expire_logs_seconds");
}

}  // namespace weir::mysql::cdc
