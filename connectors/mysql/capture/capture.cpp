// Chooses a server that has the position, and alternates between copying chunks and reading the log.
#include <algorithm>
#include <utility>

#include <mysqld_error.h>

#include <weir/base/operator_warning.hpp>
#include <weir/base/text.hpp>
#include <weir/mysql/log_search.hpp>
#include <weir/mysql/mirror_upkeep.hpp>
#include <weir/mysql/source_check.hpp>
#include <weir/mysql/table_copier.hpp>

namespace weir::mysql::cdc {
namespace {

std::string log_of(const SourceServer& server) { return "the binary log of " + server.title(); }

/// Throws Failure if the server may still receive the position, and PermanentFailure if it will not.
void require_position(const Capture& capture, SourceServer& server) {
  const LogPosition& position = capture.published.position;
  if (position.server.empty()) return;
  const bool is_same = position.server == server.id();
  if (!is_same && !(position.gtids && server.has_gtids()))
    throw capture.lost(log_of(server), PositionLoss::Replaced,
                       "the job has read server " + position.server + ", and this is " + server.id() + "; a failover needs gtid_mode = ON");
  if (!position.gtids || (is_same && !server.dialect().is_mariadb)) return;  // the server checks these itself
  std::string needed = *position.gtids;
  for (const auto& [gtid, rows] : position.partial) needed.append(",").append(gtid);
  const binlog::GtidSet executed = server.executed_gtids();
  if (executed.contains(binlog::GtidSet::parse(needed).value())) return;
  const std::string evidence = "the job has read the GTIDs '" + needed + "', and the server has '" + executed.text() + "'";
  if (server.is_read_only() || server.is_replicating()) throw Failure(server.title() + " is a replica that is behind the job");
  throw capture.lost(log_of(server), PositionLoss::WentBack, evidence);
}

/// Call it where the error is caught.
[[noreturn]] void fail_with_cause(const Capture& capture, SourceServer& server, const ServerError& error) {
  if (error.code() != ER_MASTER_FATAL_ERROR_READING_BINLOG) throw;
  if (std::string_view(error.what()).find("when @@GLOBAL.GTID_MODE") != std::string_view::npos)
    throw PermanentFailure(log_of(server) +
                           " was written with another gtid_mode; set gtid_mode = ON_PERMISSIVE until the job has caught up");
  const LogPosition& position = capture.published.position;
  const LogOffset offset{position.file, position.offset};
  // If the error came from a shutdown, this query fails too, and the job waits.
  const bool went_back =
      position.gtids ? !server.executed_gtids().contains(binlog::GtidSet::parse(*position.gtids).value()) : server.log_end() < offset;
  throw capture.lost(log_of(server), went_back ? PositionLoss::WentBack : PositionLoss::Expired, error.what());
}

/// Only a request shows whether the server has purged the position.
void request_position(const Capture& capture, SourceServer& server) {
  try {
    for (LogStream stream(server, capture.published.position); stream.next().type == binlog::EventType::Rotate;) {}
  } catch (const ServerError& error) {
    fail_with_cause(capture, server, error);
  }
}

/// The first host that has the position. The failure is permanent only if it is so for all hosts.
std::unique_ptr<SourceServer> choose_server(const Capture& capture, const StopSignal& stop) {
  std::vector<std::string> failures;
  bool may_recover = false;
  MySqlServer address = capture.options.server;
  address.database.clear();
  const bool has_choice = parse_hosts(address.hosts).size() > 1 && capture.published.position.gtids;
  for (std::string_view hosts = capture.options.server.hosts; !hosts.empty();) {
    address.hosts = binlog::take_until(hosts, ',');
    try {
      auto server = std::make_unique<SourceServer>(address, stop);
      check_source(capture, *server);
      require_position(capture, *server);
      if (has_choice) request_position(capture, *server);
      return server;
    } catch (const Failure& failure) {
      may_recover = may_recover || dynamic_cast<const PermanentFailure*>(&failure) == nullptr;
      failures.emplace_back(failure.what());
    }
  }
  if (may_recover) throw Failure(joined(failures, "; "));
  throw PermanentFailure(joined(failures, "; "));
}

/// A server with GTIDs refuses to send a file that was written without them.
std::optional<std::string> gtids_at(SourceServer& server, const LogOffset& offset) {
  try {
    return position_at(server, offset).gtids;
  } catch (const ServerError&) {
    return std::nullopt;
  }
}

/// MySQL 8 logs DDL before information_schema shows its result. A table that was created or renamed just before the end of the log would be
/// neither listed nor seen in the log. A position with GTIDs needs no wait, because it covers only visible transactions.
void await_catalog(CaptureSession& session) {
  const LogPosition& position = session.state.position;
  if (position.gtids || session.options.start.is_in_past() || session.server.connection().version() < 80000) return;
  const LogOffset read = std::exchange(session.offset, {position.file, position.offset});
  ReadView(session).await_commits();
  session.offset = read;
}

void establish_position(CaptureSession& session) {
  SourceServer& server = session.server;
  LogPosition& position = session.state.position;
  if (position.server.empty()) {
    position = start_position(server, session.options.start);
    await_catalog(session);
  } else if (position.server != server.id()) {
    warn(session.capture.name, "failing over to " + server.title() + ", after the GTIDs '" + position.gtids.value_or("") + "'");
    position.file.clear();
  } else if (!position.gtids && server.has_gtids() && position.partial.empty()) {
    position.gtids = gtids_at(server, {position.file, position.offset});
  }
  position.server = server.id();
  session.gtids = binlog::GtidSet::parse(position.gtids.value_or("")).value();
}

void read_server(CaptureSession& session) {
  establish_position(session);
  SchemaTracker schemas(session);
  ChangeRouter router(session, schemas);
  LogReader log(session, schemas, router);
  const std::vector<TableName> tables = schemas.list_tables();
  schemas.start_scans(tables);
  session.feed.reached();
  session.flush();
  // A listed table may have been created or renamed in the part of the log that has not been read yet.
  log.catch_up();
  for (const TableName& table : tables) schemas.discover(table);
  schemas.resolve();
  TableCopier copier(session, router, log);
  std::optional<MirrorUpkeep> upkeep;
  if (session.options.mirror) upkeep.emplace(session, schemas, log);
  while (session.options.start.mode != MySqlStart::Mode::SnapshotOnly || session.state.is_copying()) {
    if (!copier.copy_some()) log.read_transaction();
    if (upkeep) upkeep->run();
  }
  session.flush();
}

}  // namespace

void Capture::run(Feed<CapturedBatch>& feed) {
  lag_bytes = -1;
  const std::unique_ptr<SourceServer> server = choose_server(*this, feed.stop());
  feed.show_peer(server->title());
  fence_sessions(server->connection(), generation, name);
  try {
    CaptureSession session(*this, *server, feed);
    read_server(session);
  } catch (const ServerError& error) {
    fail_with_cause(*this, *server, error);
  }
}

void Capture::warn_once(const std::string& text) {
  if (warnings.insert(text).second) warn(name, text);
}

std::shared_ptr<MetricCell> Capture::metric(const std::string& metric_name, MetricKind kind) const {
  return metrics == nullptr ? nullptr : metrics->metric({metric_name, kind, 0, 0, {}, {}, {}});
}

PermanentFailure Capture::lost(std::string place, PositionLoss cause, std::string evidence) const {
  return lost_position({name, std::move(place), cause, std::move(evidence), options.recovery_advice});
}

}  // namespace weir::mysql::cdc
