// Moves a job off draining nodes. First its checkpoint is replicated to other nodes (copy_repair.hpp), so that no part is lost. Then its
// tasks move, by a live change if possible, or by a restart if there is no room for the change or it fails. Part of a JobRun.
#pragma once

#include <weir/actors/cluster_change.hpp>
#include <weir/actors/copy_repair.hpp>
#include <weir/coordination/departures.hpp>

namespace weir {

class Evacuation {
 public:
  Evacuation(JobRunContext& job, const ClusterChange& change) : job_(job), change_(change) {}

  /// Whether the job runs on the node, or its newest checkpoint may need the copies there.
  bool needs(ClusterNodeId node) const;
  /// Triggers a checkpoint if one is needed. Call it when the nodes, the free slots or the job's pending changes have changed.
  void pursue();
  void observe(const JobEffect& effect);
  CopyRepair& copies() { return copies_; }

 private:
  bool all_released() const { return departures_.all_released(job_.environment.nodes_draining()); }
  bool is_to_move() const;
  command::ChangeJob change(const PlanStep& step, std::int64_t pause_ms) const;
  void move_off();
  void on_repaired(const std::set<ClusterNodeId>& keepers);

  JobRunContext& job_;
  const ClusterChange& change_;
  Departures departures_;
  CopyRepair copies_{job_, [this](const std::set<ClusterNodeId>& keepers) { on_repaired(keepers); }};
  enum class Vacating : std::uint8_t { No, Asked, Tried } vacating_ = Vacating::No;  // the live change, in this attempt
  std::optional<ProcessingTime> restarts_since_;
};

}  // namespace weir
