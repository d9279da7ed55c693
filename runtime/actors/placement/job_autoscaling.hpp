// Proposes the rescales of an autoscaled job: those that its load calls for while it runs, and a reduction when it has lost slots that the
// cluster cannot replace, as Flink's adaptive scheduler does. Other jobs only get the Autoscaler's advice. Part of a JobRun.
#pragma once

#include <weir/actors/job_run_context.hpp>
#include <weir/coordination/autoscaler.hpp>

namespace weir {

class JobAutoscaling {
 public:
  explicit JobAutoscaling(JobRunContext& job) : job_(job) {}

  /// Call it when an attempt begins.
  void restart() { autoscaler_.restart(); }
  /// Call it when a worker of the running job has sent metrics.
  void on_metrics();
  /// Call it periodically while the job waits for slots.
  void fit_remaining_slots();

 private:
  void propose(ProposedChange change);

  JobRunContext& job_;
  Autoscaler autoscaler_;
  ProcessingTime next_window_;
};

}  // namespace weir
