// Checks whether the file error for which a node was quarantined persists. The paths belong to users, so a probe writes nothing. A mount
// can hang, so each probe has its own thread, and each job has at most one probe in progress. Part of the node's actor.
#pragma once

#include <future>
#include <map>

#include <weir/coordination/cluster_state.hpp>
#include <weir/wire/mount_messages.hpp>

namespace weir {

class MountProbes {
 public:
  /// Starts the job's next probe. Returns true if the previous one has reproduced the error or has not returned.
  bool still_fails(JobId job, const wire::ProbeMount& request);

 private:
  std::map<JobId, std::future<bool>> probes_;
};

}  // namespace weir
