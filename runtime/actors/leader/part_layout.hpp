// Tells the workers where to store a checkpoint's parts and when to write part lists (coordination/part_list_writer.hpp), and tells the
// stores what to keep. Part of a JobRun.
#pragma once

#include <weir/actors/job_run_context.hpp>

namespace weir {

class PartLayout {
 public:
  explicit PartLayout(JobRunContext& job) : job_(job) {}

  /// Sends the trigger to all workers.
  void trigger(const effect::Trigger& wanted);
  void on_stored(ClusterNodeId worker, const wire::TaskStored& stored);
  /// True if the parts of the last triggered checkpoint go to this disk or over this link.
  bool stores_through(const NodeFault& fault) const;
  /// Fails if a node that cannot read the manifest has joined since the trigger.
  Result<void> check(const Manifest& manifest) const;
  /// Sends the newest complete checkpoint to all stores.
  void keep(std::uint32_t retained);

 private:
  std::uint32_t most_direct_parts() const;

  JobRunContext& job_;
  // These describe the last triggered checkpoint.
  CheckpointId checkpoint_ = 0;
  std::map<ClusterNodeId, std::vector<ClusterNodeId>> keepers_;             // by the worker's node
  std::map<std::pair<NodeId, std::uint32_t>, ClusterNodeId> workers_ = {};  // by operator and task
};

}  // namespace weir
