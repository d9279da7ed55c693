// Keeps a job from restarting in a loop while parts of its checkpoint are unavailable. When a worker fails before the job runs, the gate
// asks all nodes which parts they have. It holds attempts back only once it knows that some are missing, so it delays no ordinary
// recovery. Part of a JobRun.
#pragma once

#include <weir/actors/job_run_context.hpp>
#include <weir/coordination/part_search.hpp>

namespace weir {

class RestoreGate {
 public:
  explicit RestoreGate(JobRunContext& job) : job_(job) {}

  void observe(const JobEffect& effect);
  /// Sees every packet of the job, and returns true if it was an answer to this class.
  bool take(ClusterNodeId from, const message::Packet& packet);
  /// Asks the nodes again, because a message may have been lost or a disk may have recovered.
  void ask();
  /// Allows another attempt, for example under a plan that needs less state.
  void open() { search_.reset(); }
  /// Returns why the next attempt must wait, if it must.
  std::optional<Error> obstacle() const;

 private:
  bool is_searching() const;

  JobRunContext& job_;
  std::optional<PartSearch> search_;
  std::set<ClusterNodeId> up_at_checkpoint_;  // empty until one completes under this leader
};

}  // namespace weir
