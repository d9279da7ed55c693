#include <weir/postgres/capture_session.hpp>

#include <algorithm>

#include <weir/base/text.hpp>
#include <weir/connectors/warning.hpp>
#include <weir/postgres/row_source.hpp>

namespace weir::postgres {
namespace {

constexpr Duration kTellWaitAfter{1'000};  // ordinary transactions are over by then

/// Roughly, in memory.
std::size_t bytes_of_captured(const Captured& captured) {
  if (const auto* checked = std::get_if<CaptureStep::Checked>(&captured.step.what))
    return checked->shape->leaves.size() * sizeof(LeafShape) + checked->shape->columns.size() * sizeof(ColumnShape);
  return (captured.before ? bytes_of(*captured.before) : 0) + (captured.after ? bytes_of(*captured.after) : 0);
}

}  // namespace

CaptureSession::CaptureSession(CaptureOptions options, SlotProgress progress, OperatorContext& context)
    : options_(std::move(options)), source_(context.name()), metrics_(context.metrics()), progress_(std::move(progress)) {
  columns_.reserve(tables());
  for (const CapturedTable& table : options_.tables) columns_.push_back(column_names(*table.row));
}

std::unique_ptr<Connection> CaptureSession::connect(Connection::Mode mode) {
  auto server = std::make_unique<Connection>(options_.server, feed_->stop(), mode);
  server_ = server->title();
  lift_time_limits(*server);
  server->run("SET row_security = off; SET jit = off");  // compiling a query of the catalog would take far longer than running it
  return server;
}

std::vector<Tuple> CaptureSession::run_telling_waits(Connection& server, const std::string& sql) {
  std::string told;
  server.ask(sql);
  while (!server.answers_within(kTellWaitAfter)) {
    const std::string blockers = blockers_of(server);
    if (blockers.empty() || blockers == told) continue;
    told = blockers;
    const std::string why = server_ + " cannot begin before the open transaction of " + blockers + " has ended";
    warn(source_, why + "; waiting for it, nothing is lost");
    if (metrics_ != nullptr) metrics_->show_wait(why);
  }
  if (!told.empty() && metrics_ != nullptr) metrics_->show_wait({});
  return server.answer();
}

std::string CaptureSession::blockers_of(const Connection& waiting) {
  std::vector<std::string> blockers;
  for (const Tuple& row : Connection(options_.server, feed_->stop())
                              .run("SELECT DISTINCT pid, usename, application_name FROM unnest(pg_blocking_pids(" +
                                   std::to_string(waiting.process()) + ")) pid LEFT JOIN pg_stat_activity USING (pid) ORDER BY pid")) {
    blockers.push_back(row.at(0) == "0" ? "a two-phase commit (see pg_prepared_xacts)"
                                        : "process " + row.at(0).value_or("") + " (user '" + row.at(1).value_or("") + "', application '" +
                                              row.at(2).value_or("") + "')");
  }
  return joined(blockers, " and ");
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
    first.push_back("drop the slot, if it is there, by pg_drop_replication_slot('" + options_.slot + "')");
  const std::string anew =
      "to read it anew, first " + joined(first, ", and ") + "; then give the source another name and add --drop-state '" + source_ + "'";
  throw lost_position({source_, place, cause, evidence, better.empty() ? anew : better + "; " + anew});
}

Captured CaptureSession::unlogged(std::size_t index, const std::string& what) const {
  if (options_.unlogged == PostgresUnlogged::Fail)
    lose(title_of(index), PositionLoss::Replaced, what, "to go on all the same, set .unlogged = PostgresUnlogged::Warn and resume");
  return {{index, CaptureStep::Notice{CaptureStep::Notice::Kind::Unlogged, title_of(index) + ": " + what}}};
}

}  // namespace weir::postgres
