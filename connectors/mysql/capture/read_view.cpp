#include <weir/mysql/read_view.hpp>

#include <algorithm>

#include <mysqld_error.h>

namespace weir::mysql::cdc {
namespace {

constexpr std::string_view kCommittingSessions =
    "SELECT THREAD_ID, EVENT_ID FROM performance_schema.threads LEFT JOIN performance_schema.events_statements_current USING (THREAD_ID) "
    "WHERE PROCESSLIST_COMMAND NOT LIKE 'Binlog%' AND (LOWER(PROCESSLIST_STATE) LIKE '%commit%' OR "
    "LOWER(PROCESSLIST_STATE) LIKE '%semi-sync ack%' AND NAME NOT LIKE '%receiver' OR "
    "PROCESSLIST_COMMAND <> 'Sleep' AND LOWER(PROCESSLIST_INFO) LIKE 'xa commit%')";

/// For a session that holds locks. If the network fails, the server may never learn that the client has gone.
constexpr const char* kExpireIdleSession = "SET wait_timeout = 30";

void release_locks(Connection& connection, const std::string& statement) { connection.run(statement + "; SET wait_timeout = 2147483"); }

}  // namespace

ReadView::ReadView(CaptureSession& session) : session_(session), connection_(session.server.connect_again()) {
  fence_sessions(*connection_, session.capture.generation, session.capture.name);
}

void ReadView::wait_until(const std::function<bool()>& condition) {
  constexpr Duration kMaxPause{100};  // reached after five seconds
  for (Duration pause{0}; !condition(); pause = std::min(pause + Duration(1), kMaxPause)) {
    if (pause == kMaxPause)
      session_.capture.warn_once("the snapshot waits for " + connection_->title() + " to commit a logged transaction");
    if (!session_.server.stop().sleep(pause)) throw Failure("the task is stopping");
  }
}

/// In MariaDB, the offset that the current snapshot corresponds to, or else that of the last commit.
LogOffset ReadView::snapshot_offset() {
  // The server passes the values through global variables, which a concurrent SHOW STATUS can overwrite with a later offset.
  const auto rows = connection_->run("SHOW STATUS LIKE 'Binlog\\_snapshot\\_%'; SHOW STATUS LIKE 'Binlog\\_snapshot\\_%'");
  const auto offset_at = [&](std::size_t row) { return LogOffset{rows.at(row).at(1).value_or(""), number_in(rows.at(row + 1).at(1))}; };
  return std::min(offset_at(0), offset_at(2));
}

bool ReadView::can_see_sessions() {
  try {
    connection_->run(kCommittingSessions);
    return connection_->version() >= 80020 && connection_->value("SELECT @@performance_schema") == "1";
  } catch (const ServerError&) {
    return false;
  }
}

/// A transaction owns a GTID, or counts as anonymous, from before it is logged until queries see it. Neither query needs a privilege.
std::uint64_t ReadView::count_committing() {
  const auto rows = connection_->run("SHOW GLOBAL STATUS LIKE 'Ongoing_anonymous_transaction_count'; SELECT @@global.gtid_owned");
  if (rows.size() != 2) throw PermanentFailure(connection_->title() + " does not report its ongoing transactions; set gtid_mode = ON");
  return number_in(rows[0].at(1)) + static_cast<std::uint64_t>(std::ranges::count(rows[1].at(0).value_or(""), '#'));
}

/// A busy server may never be without a committing transaction. But it commits in the order of the log, so while a transaction that the
/// capture has read is committing, so are all later ones, and the count exceeds their number.
void ReadView::await_commit_count() {
  constexpr std::size_t kEventType = 2;
  const LogOffset& start = session_.offset;
  std::uint64_t later_transactions = 0;
  std::size_t later_events = 0;
  wait_until([&] {
    if (count_committing() <= later_transactions) return true;
    if (session_.server.log_end().file != start.file) return true;  // a rotation waits for the commits of the old file
    if (connection_->value("SELECT @@binlog_order_commits") != "1") return false;
    for (const Tuple& event : connection_->run("SHOW BINLOG EVENTS IN " + quote_text(start.file) + " FROM " + std::to_string(start.offset) +
                                               " LIMIT " + std::to_string(later_events) + ", 1000")) {
      ++later_events;
      if (event.at(kEventType) == "Anonymous_Gtid" || event.at(kEventType) == "Gtid") ++later_transactions;
    }
    return false;
  });
}

void ReadView::await_commits() {
  if (session_.server.dialect().is_mariadb) return wait_until([&] { return snapshot_offset() >= session_.offset; });
  if (session_.state.position.gtids) return wait_until([&] { return session_.server.executed_gtids().contains(session_.gtids); });
  if (!can_see_sessions_) can_see_sessions_ = can_see_sessions();
  if (!*can_see_sessions_) return await_commit_count();
  std::vector<Tuple> committing = connection_->run(kCommittingSessions);
  if (committing.empty()) return;
  wait_until([&] {
    const std::vector<Tuple> now = connection_->run(kCommittingSessions);
    std::erase_if(committing, [&](const Tuple& statement) { return std::ranges::count(now, statement) == 0; });
    return committing.empty();
  });
}

void ReadView::lock(Connection& connection, const TableName& table) {
  try {
    // Writers queue behind a waiting lock, so the wait is short. After a timeout the capture tries again.
    connection.run("SET lock_wait_timeout = 1; LOCK TABLES " + quote_table(table) + " READ; SET lock_wait_timeout = DEFAULT; " +
                   kExpireIdleSession);
  } catch (const ServerError& error) {
    if (error.code() != ER_DBACCESS_DENIED_ERROR && error.code() != ER_TABLEACCESS_DENIED_ERROR) throw;
    throw Failure("the snapshot of table '" + table.text() +
                  "' waits for a pause in its writes; to allow a brief lock instead, grant the privilege LOCK TABLES");
  }
}

ReadView::Mark ReadView::begin(const TableName& table, Locking locking) {
  SourceServer& server = session_.server;
  const bool is_mariadb = server.dialect().is_mariadb;
  const bool locks = locking == Locking::Use && !is_mariadb;
  await_commits();
  if (locks) {
    lock(server.connection(), table);
    session_.capture.warn_once("the snapshot briefly locks table '" + table.text() + "', because it is written without pause");
  }
  connection_->run("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY");
  Mark mark{is_mariadb ? snapshot_offset() : server.log_end(), is_mariadb || locks};
  if (locks) release_locks(server.connection(), "UNLOCK TABLES");
  return mark;
}

void ReadView::select_and_commit(const std::function<void()>& select) {
  connection_->run(kExpireIdleSession);
  select();
  release_locks(*connection_, "COMMIT");
}

ReadView::Mark ReadView::select_unversioned(const TableName& table, Locking locking, const std::function<void()>& select) {
  if (locking == Locking::Use) lock(*connection_, table);
  select();
  Mark mark{session_.server.log_end(), locking == Locking::Use};
  release_locks(*connection_, "UNLOCK TABLES");
  return mark;
}

}  // namespace weir::mysql::cdc
