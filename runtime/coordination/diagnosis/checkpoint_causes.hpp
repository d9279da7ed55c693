// A job whose checkpoints do not complete appears to run, but its sinks publish nothing. These rules report why checkpoints fail, and what
// the pending checkpoint is waiting for. Pure.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include <weir/coordination/finding.hpp>
#include <weir/coordination/job_observation.hpp>

namespace weir::diagnosis {

/// Returns "checkpoint 41 has waited 12 s for task 3/4 of 'join', which has written 800 MiB", or "" if no checkpoint is pending.
std::string checkpoint_wait(const JobObservation& job);

class CheckpointWatch {
 public:
  /// Reports failing and overdue checkpoints, and disks that are or will be full. The job has been running since `running_ms`.
  void find(const JobObservation& job, std::int64_t running_ms, Findings& findings);

 private:
  std::set<std::string> refusing_;  // nodes that have rejected a checkpoint part; they need not run tasks of the job
};

}  // namespace weir::diagnosis
