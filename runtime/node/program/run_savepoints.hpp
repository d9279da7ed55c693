// The savepoints of a standalone job, in directories or at URLs. The functions block, and throw Failure.
#pragma once

#include <weir/node/embedded_run.hpp>

namespace weir {

/// Checks --savepoint at the start, since a job may run for days before it is written.
void require_free_savepoint(const RunOptions& options);
/// Checks --from-savepoint before a state directory is created. A savepoint that a resumed job does not need may be gone.
void require_savepoint(const std::string& job, const RunOptions& options);
/// A free place for a savepoint of the running job: DIR-1, DIR-2, and so on.
std::filesystem::path next_live_savepoint(const RunOptions& options);

}  // namespace weir
