#include <weir/mysql/session_fence.hpp>

#include <algorithm>

#include <mysql.h>
#include <mysqld_error.h>

#include <weir/connectors/warning.hpp>

namespace weir::mysql {
namespace {

/// Locks cannot be listed without a privilege, so the labels of this many earlier and later attempts are looked up by name.
constexpr std::uint64_t kProbedAttempts = 64;

/// An expression for the label of the connection with this ID.
std::string session_label(const JobGeneration& generation, const std::string& id) {
  return "CONCAT('weir-" + std::to_string(generation.job) + "-" + std::to_string(generation.number) + "-', " + id + ")";
}

/// The IDs of the user's sessions that belong to the generations from `first` to before `end`.
std::vector<Tuple> sessions_of_generations(Connection& server, JobGeneration first, std::uint64_t end) {
  std::string holders = "NULL";
  for (; first.number < end; ++first.number) holders.append(", IS_USED_LOCK(").append(session_label(first, "id")).append(")");
  return server.run(
      "SELECT id FROM information_schema.processlist "
      "WHERE user = (SELECT user FROM information_schema.processlist WHERE id = CONNECTION_ID()) AND id IN (" +
      holders + ")");
}

void kill_session(Connection& server, const std::string& id) try { server.run("KILL " + id); } catch (const ServerError& error) {
  if (error.code() != ER_NO_SUCH_THREAD) throw;  // another task was faster
}

}  // namespace

void fence_sessions(Connection& server, const JobGeneration& generation, const std::string& owner) try {
  if (!generation.is_known()) return;
  const std::string id = std::to_string(mysql_thread_id(server.handle()));
  if (server.value("SELECT CONNECTION_ID()") != id) return;  // the proxy could apply KILL to another session
  server.run("DO GET_LOCK(" + session_label(generation, id) + ", 0)");
  const auto [job, number] = generation;
  if (!sessions_of_generations(server, {job, number + 1}, number + 1 + kProbedAttempts).empty()) throw Superseded(server.title());
  const std::vector<Tuple> older = sessions_of_generations(server, {job, number - std::min(number, kProbedAttempts)}, number);
  for (const Tuple& session : older) kill_session(server, session.at(0).value_or("0"));
  if (!older.empty()) warn(owner, server.title() + ": terminated the sessions of an earlier attempt of this job");
} catch (const ServerError& error) {
  warn(owner, std::string("the sessions of a frozen worker cannot be terminated, and will last until they time out: ") + error.what());
}

}  // namespace weir::mysql
