// A worker that was frozen or cut off may still run when its job has restarted elsewhere. Connectors tell its writes, locks and sessions
// from those of the running tasks by their generation.
//
// The attempt number would not do, because a live change begins an attempt but keeps some tasks of the previous one. A generation begins
// only when all tasks are replaced, so all running tasks of a job have the same one.
#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>

namespace weir {

struct JobGeneration {
  std::uint64_t job = 0;     // a hash that differs from those of all other jobs, in any cluster
  std::uint64_t number = 0;  // of the generation's first attempt

  /// False outside a cluster, and in an attempt that a leader of Weir 0.21 began.
  bool is_known() const { return number != 0; }
};

/// A connector has found a later generation of its job. This is not a Failure, so that the task ends instead of connecting again.
class Superseded : public std::runtime_error {
 public:
  explicit Superseded(const std::string& server) : std::runtime_error(server + ": a later attempt of this job has taken over") {}
};

}  // namespace weir
