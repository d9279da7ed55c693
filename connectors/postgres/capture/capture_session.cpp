#include <weir/postgres/capture_session.hpp>

#include <algorithm>
#include <set>

#include <weir/base/text.hpp>
#include <weir/connectors/connector_terms.hpp>
#include <weir/connectors/scan_fault.hpp>
#include <weir/dataflow/fencing_token.hpp>
#include <weir/postgres/row_source.hpp>

namespace weir::postgres {
namespace {

constexpr Duration kVisibleAgain{10};  // between two checks whether a commit is visible

/// The log sends a commit before queries see it, under synchronous replication long before. It has the lower half of the xid.
bool is_visible(Connection& server, std::uint32_t xid) {
  return server.value(
             "SELECT txid_visible_in_snapshot(m + (" + std::to_string(xid) +
             " - m % 4294967296 + 6442450944) % 4294967296 - 2147483648, s) FROM txid_current_snapshot() s, txid_snapshot_xmax(s) m") ==
         "t";
}

/// Roughly, in memory.
std::size_t bytes_of_captured(const Captured& captured) {
  if (const auto* checked = std::get_if<CaptureStep::Checked>(&captured.step.what))
    return checked->shape->leaves.size() * sizeof(LeafShape) + checked->shape->columns.size() * sizeof(ColumnShape);
  if (captured.change) return captured.change->before.size() + captured.change->after.size();
  return (captured.before ? bytes_of(*captured.before) : 0) + (captured.after ? bytes_of(*captured.after) : 0);
}

}  // namespace

std::optional<std::size_t> declaration_of(const CaptureOptions& options, const CaptureProgress& table) {
  const std::size_t dot = table.name.find('.');
  const auto found = std::ranges::find_if(options.tables, [&](const CapturedTable& declared) {
    if (declared.scan != table.scan) return false;
    return declared.pattern ? declared.pattern(table.name.substr(0, dot), table.name.substr(dot + 1)) : declared.name == table.name;
  });
  return found == options.tables.end() ? std::nullopt : std::optional(static_cast<std::size_t>(found - options.tables.begin()));
}

CaptureSession::CaptureSession(CaptureOptions options, SlotProgress progress, OperatorContext& context)
    : options_(std::move(options)),
      source_(context.name()),
      generation_(job_generation(context)),
      lock_wait_(options_.server, context),
      progress_(std::move(progress)) {
  for (const CaptureProgress& table : progress_) add_table(table);
}

void CaptureSession::add_table(const CaptureProgress& progress) {
  const auto declared = declaration_of(options_, progress);
  if (!declared) return;
  CapturedTable& table = tables_.emplace_back(options_.tables[*declared]);
  table.name = progress.name;
  if (progress.appeared) table.start = PostgresStart::Snapshot;
  columns_.push_back(column_names(*table.row));
}

bool CaptureSession::may_lack(std::size_t index, const std::string& column) const {
  const auto is_optional = [&](const ValuePart& field) { return field.name == column && field.type->is_nullable(); };
  // A column that was dropped or renamed has left values in the job's results.
  return !table(index).needs_all_columns && progress_[index].shape.column(column) == nullptr &&
         std::ranges::any_of(table(index).row->parts, is_optional);
}

std::string CaptureSession::select_list(std::size_t index, const TableShape& shape) const {
  const auto item = [&](const std::string& name) {
    return shape.column(name) == nullptr && may_lack(index, name) ? "NULL" : quote_name(name);
  };
  return comma_list(columns(index), item);
}

std::unique_ptr<Connection> CaptureSession::connect(Connection::Mode mode) {
  auto server = std::make_unique<Connection>(options_.server, feed_->stop(), mode);
  server_ = server->title();
  feed_->show_peer(server_);
  lift_time_limits(*server);
  server->run("SET row_security = off; SET jit = off");  // compiling a query of the catalog would take far longer than running it
  fence_sessions(*server, owner(), LabelScope::Session);
  return server;
}

void CaptureSession::await_visible(const Connect& connection, const Transaction& transaction) const {
  while (!is_visible(connection(), transaction.xid)) pause(kVisibleAgain);
}

void CaptureSession::pause(Duration time) const {
  if (!feed_->stop().sleep(time)) throw Failure("the task is stopping");
}

/// The step counts only once the feed has it, since the connection may break while the feed is full.
void CaptureSession::hand_on(Captured captured, const std::function<void()>& meanwhile) {
  const CaptureStep step = captured.step;
  const std::size_t bytes = bytes_of_captured(captured);
  feed_->push(std::move(captured), bytes, meanwhile);
  step.apply_to(progress_);
  if (std::holds_alternative<CaptureStep::Added>(step.what)) add_table(progress_[step.table]);
  relieve_overflow(meanwhile);
}

void CaptureSession::relieve_overflow(const std::function<void()>& meanwhile) {
  const std::optional<databases::KeptTableName> largest = overflow_.take();
  for (std::size_t index = 0; largest && index < tables(); ++index) {
    const CaptureProgress& table = progress_[index];
    if (table.keeps_rows && table.scan == largest->scan && table.name == largest->table)
      hand_on({{index, CaptureStep::Unkept{databases::no_longer_kept(table.name, "is large")}}}, meanwhile);
  }
}

/// In SQL, a position belongs to the name of a table. If the loss concerns one table, the others keep theirs.
std::string CaptureSession::advice_on_state(const std::string& place) const {
  std::set<std::string> all;
  std::set<std::string> concerned;
  for (std::size_t index = 0; index < tables(); ++index) {
    if (table(index).scan.empty()) continue;
    all.insert(table(index).scan);
    if (title_of(index) == place) concerned.insert(table(index).scan);
  }
  if (all.empty()) return "give the source another name and add --drop-state '" + source_ + "'";
  if (concerned.empty()) concerned = std::move(all);
  return std::string(concerned.size() == 1 ? "give the table another name" : "give the tables other names") + " in the script and add " +
         comma_list(concerned, [](const std::string& scan) { return "--drop-state '" + scan + "'"; }, " ");
}

void CaptureSession::lose(const std::string& place, PositionLoss cause, const std::string& evidence, const std::string& better,
                          const SharedErrorDetails& details) const {
  if (options_.is_trial) throw lost_position({source_, place, cause, evidence, "start the trial over"});
  const auto any_starts = [this](PostgresStart start) { return std::ranges::count(options_.tables, start, &CapturedTable::start) > 0; };
  std::vector<std::string> first;
  if (any_starts(PostgresStart::Snapshot)) first.emplace_back("empty what the job has written from it, since a snapshot deletes no rows");
  if (any_starts(PostgresStart::Now))
    first.push_back("drop the slot, if it exists, with pg_drop_replication_slot('" + options_.slot + "')");
  const std::string again =
      "to read it again from the start, " + (first.empty() ? "" : "first " + joined(first, ", and ") + "; then ") + advice_on_state(place);
  throw PermanentFailure(to_text(LostPosition{source_, place, cause, evidence, better.empty() ? again : better + "; " + again}), details);
}

void CaptureSession::refuse_lost_column(std::size_t index, const std::string& column) const {
  refuse("column '" + column + "' of '" + table(index).name + "' is gone; " + term::kRemoveColumn.text() + ", and resume",
         databases::of_table(table(index).scan, column, term::kRemoveColumn));
}

Captured CaptureSession::restart_or_report(std::size_t index, const std::string& what) const {
  if (!progress_[index].keeps_rows) return unlogged(index, what);
  return {{index, CaptureStep::Restarted{title_of(index) + " is retracted and read again: " + what}}};
}

Captured CaptureSession::unlogged(std::size_t index, const std::string& what) const {
  const std::string setting = table(index).scan.empty() ? ".unlogged = PostgresUnlogged::Warn" : "'scan.unlogged-changes' = 'warn'";
  if (table(index).unlogged.value_or(options_.unlogged) == PostgresUnlogged::Fail)
    lose(title_of(index), PositionLoss::Replaced, what, "to continue anyway, set " + setting + " and resume");
  return {{index, CaptureStep::Notice{CaptureStep::Notice::Kind::Unlogged, title_of(index) + ": " + what}}};
}

}  // namespace weir::postgres
