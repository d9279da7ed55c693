// A frozen worker closes no connections, so its replication slot and its locks would block the next attempt of its job. The sessions of a
// job therefore carry a label, and a new session terminates those of older generations (dataflow/job_generation.hpp).
//
// The label is a shared advisory lock, which blocks nobody, needs no privilege and is visible in pg_locks:
//
//   key := 0:1 job:39 generation:24          in bits
//
// Only sessions of the same user in the same database count. PostgreSQL lets every user terminate those.
#pragma once

#include <weir/dataflow/job_generation.hpp>
#include <weir/postgres/connection.hpp>

namespace weir::postgres {

enum class LabelScope : std::uint8_t {
  Session,
  Transaction,  // for a session that a pooler may lend to others
};

struct SessionOwner {
  JobGeneration generation = {};
  std::string name = {};  // of the source or sink, for warnings
};

/// Outside of a transaction: terminates the sessions of older generations, or throws Superseded if a later one has a session. Runs and
/// returns the statement that sets the label, which has no rows. Returns "" without a generation, or with a warning if the server refuses.
std::string fence_sessions(Connection& server, const SessionOwner& owner, LabelScope scope);

/// A source that reconnects, or that a live change moves, keeps its generation. Its log reader therefore has a second label, a hash of the
/// generation and the source. Both functions do nothing without a generation, or if the server refuses; fence_sessions() warns of that.
void label_log_reader(Connection& server, const SessionOwner& owner);
/// Terminates the process if it has that label.
void terminate_former_reader(Connection& server, const SessionOwner& owner, const std::string& process);

}  // namespace weir::postgres
