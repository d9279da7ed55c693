#include <weir/postgres/capture_session.hpp>

#include <algorithm>

#include <weir/base/text.hpp>
#include <weir/postgres/row_source.hpp>

namespace weir::postgres {
namespace {

/// Roughly, in memory.
std::size_t bytes_of_captured(const Captured& captured) {
  if (const auto* checked = std::get_if<CaptureStep::Checked>(&captured.step.what))
    return checked->shape->leaves.size() * sizeof(LeafShape) + checked->shape->columns.size() * sizeof(ColumnShape);
  return (captured.before ? bytes_of(*captured.before) : 0) + (captured.after ? bytes_of(*captured.after) : 0);
}

}  // namespace

CaptureSession::CaptureSession(CaptureOptions options, SlotProgress progress, OperatorContext& context)
    : options_(std::move(options)), source_(context.name()), lock_wait_(options_.server, context), progress_(std::move(progress)) {
  columns_.reserve(tables());
  for (const CapturedTable& table : options_.tables) columns_.push_back(column_names(*table.row));
}

bool CaptureSession::may_lack(std::size_t index, const std::string& column) const {
  const auto is_optional = [&](const ValuePart& field) { return field.name == column && field.type->kind == Kind::Optional; };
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
  return server;
}

/// The step counts only once the feed has it, since the connection may break while the feed is full.
void CaptureSession::hand_on(Captured captured, const std::function<void()>& meanwhile) {
  const CaptureStep step = captured.step;
  const std::size_t bytes = bytes_of_captured(captured);
  feed_->push(std::move(captured), bytes, meanwhile);
  step.apply_to(progress_);
}

void CaptureSession::lose(const std::string& place, PositionLoss cause, const std::string& evidence, const std::string& better) const {
  const auto any_starts = [this](PostgresStart start) { return std::ranges::count(options_.tables, start, &CapturedTable::start) > 0; };
  std::vector<std::string> first;
  if (any_starts(PostgresStart::Snapshot)) first.emplace_back("empty what the job has written from it, since a snapshot deletes no rows");
  if (any_starts(PostgresStart::Now))
    first.push_back("drop the slot, if it exists, with pg_drop_replication_slot('" + options_.slot + "')");
  const std::string again = "to read it again from the start, first " + joined(first, ", and ") +
                            "; then give the source another name and add --drop-state '" + source_ + "'";
  throw lost_position({source_, place, cause, evidence, better.empty() ? again : better + "; " + again});
}

Captured CaptureSession::unlogged(std::size_t index, const std::string& what) const {
  if (options_.unlogged == PostgresUnlogged::Fail)
    lose(title_of(index), PositionLoss::Replaced, what, "to continue anyway, set .unlogged = PostgresUnlogged::Warn and resume");
  return {{index, CaptureStep::Notice{CaptureStep::Notice::Kind::Unlogged, title_of(index) + ": " + what}}};
}

}  // namespace weir::postgres
