#include <weir/graph/split_order.hpp>

#include <set>

namespace weir {
namespace {

bool keeps_task_index(const GraphEdge& edge) { return edge.routing.kind == Routing::Kind::Forward && !edge.key_routing && !edge.in_loop; }

bool leads_to_waiting_records(const JobGraph& graph, const GraphEdge& edge, std::set<NodeId>& visited) {
  if (!keeps_task_index(edge) || !visited.insert(edge.to).second) return false;
  if (graph.nodes[edge.to].holds_records) return true;
  for (const GraphEdge& next : graph.edges) {
    if (next.from == edge.to && leads_to_waiting_records(graph, next, visited)) return true;
  }
  return false;
}

/// Broadcast inputs, such as the table of a lookup join, do not change how the other input is partitioned.
bool is_partitioned_by_split(const JobGraph& graph, NodeId node, std::set<NodeId>& visited) {
  if (!visited.insert(node).second) return true;
  for (const GraphEdge& input : graph.edges) {
    if (input.to != node || input.routing.kind == Routing::Kind::Broadcast) continue;
    if (!keeps_task_index(input) || !is_partitioned_by_split(graph, input.from, visited)) return false;
  }
  return true;
}

}  // namespace

bool separates_splits(const JobGraph& graph, const GraphEdge& edge) {
  std::set<NodeId> downstream;
  std::set<NodeId> upstream;
  return leads_to_waiting_records(graph, edge, downstream) && is_partitioned_by_split(graph, edge.from, upstream);
}

}  // namespace weir
