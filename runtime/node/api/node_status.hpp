// Presents a node's own view of the cluster and of its Raft log. Pure.
#pragma once

#include <weir/actors/local_view.hpp>
#include <weir/coordination/cluster_node.hpp>
#include <weir/node/node_status_types.hpp>

namespace weir {

api::NodeStatus node_status_of(const ClusterNode& self, LocalView view, ProcessingTime now);

/// In Prometheus' text format. No family is also among the cluster's metrics, so the two texts can be concatenated.
std::string node_status_metrics(const api::NodeStatus& status);

/// Returns what the leader's log knows to be wrong with a voter.
std::optional<api::HealthInfo> voter_problem(const NodeAnnouncement& node, const LogStatus& log);

}  // namespace weir
