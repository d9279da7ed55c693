// Explains why a worker process has ended. Its node, its lease, the OOM killer and other programs all use SIGKILL, so the exit status
// alone does not tell.
#pragma once

#include <sys/types.h>

#include <weir/actors/node_services.hpp>
#include <weir/node/worker_output.hpp>

namespace weir {

/// A value.
struct WorkerDeath {
  JobId job = 0;
  std::uint64_t attempt = 0;
  int status = 0;  // from waitpid()
  bool told_to_end = false;
  std::string why = {};  // its node's reason; empty if the leader asked for it
  bool lease_expired = false;
  bool memory_ran_out = false;

  /// Whether it was killed as the leader asked.
  bool is_routine() const;
  WorkerEnd report(const WorkerOutput& output) const;
};

/// Whether a thread of the process is in uninterruptible sleep, as on a hung disk.
bool is_blocked_in_kernel(pid_t process);

}  // namespace weir
