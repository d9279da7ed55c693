// Records whether a job has slots or waits for them, and tells the leader when other jobs may find room. Part of a JobRun.
#pragma once

#include <weir/actors/job_run_context.hpp>

namespace weir {

class SlotHolder {
 public:
  explicit SlotHolder(JobRunContext& job) : job_(job) {}

  void take(const std::vector<ClusterNodeId>& slots);
  /// Releases the job's slots, and shows why it cannot run.
  void wait(const Error& why);
  /// Returns true if a waiting job that has run before should be placed again, which is every few seconds.
  bool tick();

  std::optional<ProcessingTime> waiting_since() const { return job_.waits_for_slots ? std::optional(since_) : std::nullopt; }
  std::optional<ProcessingTime> next_event() const { return job_.waits_for_slots ? retry_at_ : std::nullopt; }

 private:
  JobRunContext& job_;
  ProcessingTime since_;
  std::optional<ProcessingTime> retry_at_;
  bool has_claim_ = false;  // see slot_claims.hpp
};

}  // namespace weir
