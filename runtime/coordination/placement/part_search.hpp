// Finds out whether the running nodes have all parts of a checkpoint, and which other nodes a restore needs if they do not. Pure.
#pragma once

#include <weir/coordination/cluster_state.hpp>

namespace weir {

class PartSearch {
 public:
  PartSearch(const Manifest& manifest, std::set<ClusterNodeId> asked, ProcessingTime now);

  /// `held` has '1' or '0' for each of chunks_of(manifest), and is empty if the node cannot read its store.
  void on_answer(ClusterNodeId node, const std::string& held);

  CheckpointId checkpoint() const { return checkpoint_; }
  /// True if a restore is worth another try: all parts were found, another node is up, or the search is several minutes old.
  bool is_over(const std::set<ClusterNodeId>& up, ProcessingTime now) const;
  /// True if all nodes have answered, or have had the time for it.
  bool is_conclusive(ProcessingTime now) const;
  /// Names the nodes whose stores were not seen. If some of them were up at the checkpoint, it names only those.
  Error shortage(const ClusterState& state, const std::set<ClusterNodeId>& up_at_checkpoint) const;

 private:
  CheckpointId checkpoint_;
  std::vector<bool> found_;
  std::set<ClusterNodeId> asked_;
  std::set<ClusterNodeId> answered_;
  ProcessingTime began_;
};

}  // namespace weir
