// Which nodes are to copy which parts of a checkpoint, so that each part is on enough of the nodes that stay. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include <weir/coordination/cluster_state.hpp>
#include <weir/state/manifest.hpp>

namespace weir {

struct PartCensus {
  Manifest manifest;
  std::map<ClusterNodeId, std::string> held = {};  // of each node that is up: '1' or '0' for each of chunks_of(manifest)
  std::set<ClusterNodeId> staying = {};            // whose copies count
  std::set<ClusterNodeId> usable = {};             // of those: that may get more
  std::uint32_t copies = 2;                        // wanted of each part, if so many nodes are usable
};

struct CopyPlan {
  bool lacks_parts = false;  // that no node has: the plan is empty then
  std::uint64_t bytes = 0;
  std::map<ClusterNodeId, std::deque<std::vector<ChunkId>>> lots = {};  // of some MiB each, for one request
};

/// A task's parts go to the same nodes, and those of different tasks are spread.
CopyPlan plan_copies(JobId job, const PartCensus& census);

}  // namespace weir
