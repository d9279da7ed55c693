#include <weir/mysql/sink_session.hpp>

#include <algorithm>

namespace weir::mysql {
namespace {

constexpr Duration kStatementTimeout{120'000};  // then a second connection asks whether the server is still executing the statement
constexpr Duration kInquiryTimeout{8'000};
constexpr int kDeadlockRetries = 5;  // after these, the sink reports that it is waiting, and goes on trying

}  // namespace

SinkSession::SinkSession(MySqlServer server, const std::string& database, const StopSignal& stop)
    : server_(std::move(server)), stop_(stop), connection_(server_, stop, Connection::Access::Write), spilled_(connection_, database) {
  connection_.expect_answers_within(kStatementTimeout, [this] { return is_busy(); });
  // A long wait for a lock fails, so that it is reported.
  const Tuple settings =
      connection_
          .run(
              "SET innodb_lock_wait_timeout = 10, lock_wait_timeout = 10, completion_type = 0, sql_safe_updates = 0, unique_checks = 1; "
              "SELECT CONNECTION_ID(), @@foreign_key_checks + 0, @@binlog_format")
          .at(0);
  id_ = settings.at(0).value_or("0");
  foreign_key_checks_ = settings.at(1).value_or("1");
  // Gap locks would make the tasks of a sink deadlock. A statement-based binary log needs them.
  if (settings.at(2) != "STATEMENT") connection_.run("SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED");
  if (connection_.is_mariadb()) connection_.run("SET max_statement_time = 0");
}

SinkSession::SinkSession(MySqlServer server, const std::string& database, const PublisherContext& context)
    : SinkSession(std::move(server), database, context.stop) {
  fence_sessions(connection_, context.generation, context.sink);
}

void SinkSession::add(Publisher& publisher, const TablePath& table) {
  Member member{&publisher, table};
  for (const Tuple& row : connection_.run("SELECT referenced_table_schema, referenced_table_name FROM information_schema.key_column_usage "
                                          "WHERE referenced_table_name IS NOT NULL AND table_schema = " +
                                          quote_text(table.database) + " AND table_name = " + quote_text(table.table)))
    member.parents.push_back({row.at(0).value_or(""), row.at(1).value_or("")});
  members_.push_back(std::move(member));
}

bool SinkSession::is_linked(const Member& member) const {
  return std::ranges::any_of(members_, [&](const Member& other) {
    return other.table != member.table &&
           std::ranges::count(member.parents, other.table) + std::ranges::count(other.parents, member.table) > 0;
  });
}

void SinkSession::transact(const std::function<void(Publisher&)>& write) {
  offset_ = use_server_offset(connection_);
  for (int retries = 0;; ++retries) {
    try {
      connection_.run("SET wait_timeout = 30; BEGIN");  // a frozen worker loses its locks
      for (const Member& member : members_) {
        if (members_.size() > 1) connection_.run("SET foreign_key_checks = " + (is_linked(member) ? "0" : foreign_key_checks_));
        write(*member.publisher);
      }
      connection_.run("COMMIT; SET wait_timeout = 2147483");
      return;
    } catch (const Deadlock&) {
      if (retries == kDeadlockRetries) throw;
      connection_.run("ROLLBACK");
    }
  }
}

bool SinkSession::is_busy() const {
  try {
    Connection second(server_, stop_, Connection::Access::Write);
    second.expect_answers_within(kInquiryTimeout);
    return !second.run("SELECT 1 FROM information_schema.processlist WHERE command = 'Query' AND id = " + id_).empty();
  } catch (const Failure&) {  // also a ServerError, which must not be mistaken for that of a row
    return false;
  }
}

}  // namespace weir::mysql
