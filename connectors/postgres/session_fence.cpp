#include <weir/postgres/session_fence.hpp>

#include <algorithm>

#include <weir/base/hash.hpp>
#include <weir/connectors/warning.hpp>

namespace weir::postgres {
namespace {

constexpr std::uint64_t kGenerationMask = (1U << 24U) - 1;
constexpr int kTerminationRounds = 40;  // of 50 ms; a session that takes longer is waited for like any other holder of a slot or lock

/// The FROM and WHERE clauses for the user's sessions with a label in this closed range.
std::string labeled_sessions(std::uint64_t first, std::uint64_t last) {
  return " FROM pg_locks JOIN pg_stat_activity USING (pid) WHERE locktype = 'advisory' AND mode = 'ShareLock' AND objsubid = 1 "
         "AND usename = session_user AND datname = current_database() AND ((classid::bigint << 32) | objid::bigint) BETWEEN " +
         std::to_string(first) + " AND " + std::to_string(last);
}

/// The signal is repeated, because a process can block while it sends its last error to a client that does not read.
void terminate_sessions(Connection& server, const std::string& sessions, const SessionOwner& owner) {
  for (int round = 0; round < kTerminationRounds && server.exists("SELECT pg_terminate_backend(pid)" + sessions); ++round) {
    if (round == 0) warn(owner.name, server.title() + ": terminated the sessions of an earlier attempt of this job");
    server.run("SELECT pg_sleep(0.05)");
  }
}

std::uint64_t reader_label(const SessionOwner& owner) {
  return hash_join(hash_join(owner.generation.job, owner.generation.number), hash_bytes(owner.name)) >> 1U;
}

}  // namespace

std::string fence_sessions(Connection& server, const SessionOwner& owner, LabelScope scope) {
  if (!owner.generation.is_known()) return {};
  const std::uint64_t base = (owner.generation.job >> 1U) & ~kGenerationMask;
  const std::uint64_t key = base + std::min(owner.generation.number, kGenerationMask);
  std::string label = std::string("SELECT WHERE pg_try_advisory_") + (scope == LabelScope::Transaction ? "xact_" : "") + "lock_shared(" +
                      std::to_string(key) + ") IS NULL; ";
  try {
    if (server.exists(label + "SELECT" + labeled_sessions(key + 1, base + kGenerationMask))) throw Superseded(server.title());
    terminate_sessions(server, labeled_sessions(base, key - 1), owner);
    return label;
  } catch (const ServerRefusal& refusal) {
    server.go_on();
    warn(owner.name,
         std::string("the sessions of a frozen worker cannot be terminated, and will last until they time out: ") + refusal.what());
    return {};
  }
}

void label_log_reader(Connection& server, const SessionOwner& owner) try {
  if (owner.generation.is_known()) server.run("SELECT pg_try_advisory_lock_shared(" + std::to_string(reader_label(owner)) + ")");
} catch (const ServerRefusal&) {
  server.go_on();
}

void terminate_former_reader(Connection& server, const SessionOwner& owner, const std::string& process) try {
  if (!owner.generation.is_known()) return;
  terminate_sessions(server, labeled_sessions(reader_label(owner), reader_label(owner)) + " AND pid = " + process, owner);
} catch (const ServerRefusal&) {
  server.go_on();
}

}  // namespace weir::postgres
