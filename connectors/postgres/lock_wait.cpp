#include <weir/postgres/lock_wait.hpp>

#include <weir/connectors/warning.hpp>

namespace weir::postgres {
namespace {

constexpr Duration kReportWaitAfter{1'000};  // ordinary transactions are over by then

}  // namespace

std::vector<Tuple> LockWait::run(Connection& connection, const std::string& sql, const StopSignal& stop) const {
  std::string reported;
  connection.ask(sql);
  while (!connection.answers_within(kReportWaitAfter)) {
    const std::string blockers = blockers_of(connection, stop);
    if (blockers.empty() || blockers == reported) continue;
    reported = blockers;
    const std::string why = connection.title() + " cannot begin before the open transaction of " + blockers + " has ended";
    warn(source_, why + "; waiting for it, nothing is lost");
    if (metrics_ != nullptr) metrics_->show_wait(why);
  }
  if (!reported.empty() && metrics_ != nullptr) metrics_->show_wait({});
  return connection.answer();
}

std::string LockWait::blockers_of(const Connection& waiting, const StopSignal& stop) const {
  Connection second(server_, stop);
  const std::vector<Tuple> rows =
      second.run("SELECT DISTINCT pid, usename, application_name FROM unnest(pg_blocking_pids(" + std::to_string(waiting.process()) +
                 ")) pid LEFT JOIN pg_stat_activity USING (pid) ORDER BY pid");
  const auto blocker = [](const Tuple& row) {
    const auto text = [&](std::size_t column) { return row.at(column).value_or(""); };
    return text(0) == "0" ? "a two-phase commit (see pg_prepared_xacts)"
                          : "process " + text(0) + " (user '" + text(1) + "', application '" + text(2) + "')";
  };
  return comma_list(rows, blocker, " and ");
}

}  // namespace weir::postgres
