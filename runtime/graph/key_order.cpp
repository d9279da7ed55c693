#include <weir/graph/key_order.hpp>

#include <algorithm>
#include <set>

namespace weir {

std::vector<KeyField> partition_keys(const JobGraph& graph, const GraphEdge& edge) {
  using enum Routing::Kind;
  std::vector<KeyField> keys;
  std::set<NodeId> visited;
  for (std::vector<const GraphEdge*> open{&edge}; !open.empty();) {
    const GraphEdge& next = *open.back();
    open.pop_back();
    if (next.routing.kind == Key || next.routing.kind == Custom) keys.push_back(next.routing.key);
    if (next.routing.kind != Forward || !visited.insert(next.from).second) continue;
    for (const GraphEdge& input : graph.edges) {
      if (input.to == next.from) open.push_back(&input);
    }
  }
  return keys;
}

bool feeds_calls_of_unknown_keys(const JobGraph& graph, const GraphEdge& edge) {
  const bool makes_calls = graph.nodes[edge.to].starts_task;  // a lookup join waits for its table instead
  return edge.inherits_key_order && !edge.key_routing && makes_calls && !edge.in_loop && !partition_keys(graph, edge).empty();
}

bool checkpoints_await_calls(const JobGraph& graph) {
  return std::ranges::any_of(graph.edges, [&](const GraphEdge& edge) { return feeds_calls_of_unknown_keys(graph, edge); });
}

}  // namespace weir
