// Plans which nodes copy which parts of a checkpoint, so that each part has enough replicas on the nodes that remain. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include <weir/coordination/cluster_state.hpp>
#include <weir/coordination/zone_spread.hpp>
#include <weir/state/manifest.hpp>

namespace weir {

struct PartCensus {
  Manifest manifest;
  std::map<ClusterNodeId, std::string> held = {};  // of each node that is up: '1' or '0' for each of chunks_of(manifest)
  std::set<ClusterNodeId> staying = {};            // the nodes whose replicas count
  std::set<ClusterNodeId> usable = {};             // those of them that may receive more parts
  std::uint32_t copies = 2;                        // the replication factor, if enough nodes are usable
  ZoneLabels zones = {};
};

struct CopyPlan {
  bool lacks_parts = false;  // some part is on no node; the plan is then empty
  std::uint64_t bytes = 0;
  std::map<ClusterNodeId, std::deque<std::vector<ChunkId>>> lots = {};  // batches of a few MiB, one per request
};

/// A task's parts go to the same nodes, and those of different tasks are spread. A part whose replicas are in too few zones gets more.
CopyPlan plan_copies(JobId job, const PartCensus& census);
/// Divides the members of copied part lists into batches.
std::vector<std::vector<ChunkId>> lots_of(std::span<const PartReference> parts);

}  // namespace weir
