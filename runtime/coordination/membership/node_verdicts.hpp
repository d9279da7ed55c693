// The leader's verdicts on nodes, as the log stores them. While the log has a verdict on a node, that node has no lease and runs no worker.
// The leader erases the verdict when a newer incarnation joins. Verdicts are stored entries, which reach nodes without a log too.
//
//   kind "dead-node"    name := node id    value := incarnation " " reason
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include <weir/coordination/cluster_node.hpp>
#include <weir/coordination/stored_entries.hpp>

namespace weir {

struct NodeVerdict {
  std::uint64_t incarnation = 0;  // it and all earlier ones have ended; 0 if the leader has met none
  std::string why;
  std::uint64_t version = 0;  // of the entry
};

using NodeVerdicts = std::map<ClusterNodeId, NodeVerdict>;

NodeVerdicts node_verdicts(const StoredEntries& entries);
bool has_verdict(const StoredEntries& entries, ClusterNodeId node);

/// Both changes apply only while the entry has the verdict's version, so they may be proposed repeatedly.
EntryChange store_verdict(ClusterNodeId node, const NodeVerdict& verdict);
EntryChange erase_verdict(ClusterNodeId node, const NodeVerdict& verdict);

}  // namespace weir
