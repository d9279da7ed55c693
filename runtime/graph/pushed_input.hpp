// A service that pushes records expects them to be processed when they are durable, and when its job has stopped: the job may never run
// again. The checkpoints of such a job therefore wait for queued records and asynchronous calls instead of storing them.
#pragma once

#include <algorithm>

#include <weir/graph/job_graph.hpp>

namespace weir {

inline bool has_pushed_input(const JobGraph& graph) {
  return std::ranges::any_of(graph.nodes, [](const GraphNode& node) { return node.kind == GraphNode::Kind::Source && node.listener; });
}

inline Duration effective_alignment_limit(const JobGraph& graph, Duration configured) {
  constexpr Duration kWithPushedInput = std::chrono::years(1);  // the checkpoint times out first, with a warning
  return has_pushed_input(graph) ? std::max(configured, kWithPushedInput) : configured;
}

}  // namespace weir
