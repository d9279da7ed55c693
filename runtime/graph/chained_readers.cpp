#include <weir/graph/chained_readers.hpp>

#include <algorithm>
#include <map>

#include <weir/dataflow/running_task.hpp>

namespace weir {
namespace {

struct ChainedPartitioner {
  PartitionerFactory operator()(const EdgeShape& shape) const { return forward_routing().partitioner(shape); }
};

}  // namespace

Routing chained_routing() { return {Routing::Kind::Forward, ChainedPartitioner()}; }

bool is_chained(const GraphEdge& edge) { return edge.routing.partitioner.target<ChainedPartitioner>() != nullptr; }

std::optional<NodeId> head_of_reader(const JobGraph& graph, NodeId node) {
  const auto found = std::ranges::find_if(graph.edges, [node](const GraphEdge& edge) { return edge.to == node && is_chained(edge); });
  return found == graph.edges.end() ? std::nullopt : std::optional(found->from);
}

void chain_readers(JobGraph& graph) {
  std::map<NodeId, std::uint32_t> last_inputs;  // by head
  std::vector<GraphEdge> relays;
  for (GraphEdge& edge : graph.edges) {
    const std::optional<NodeId> head = head_of_reader(graph, edge.to);
    if (!head || is_chained(edge)) continue;
    const std::uint32_t input = ++last_inputs[*head];
    relays.push_back({*head, relay_port(input), edge.to, edge.input, chained_routing(), edge.type});
    relays.back().key_routing = edge.key_routing;
    edge.to = *head;
    edge.input = input;
  }
  graph.edges.insert(graph.edges.end(), relays.begin(), relays.end());
}

const GraphEdge* relaying_edge(const JobGraph& graph, const GraphEdge& edge) {
  const auto relays = [&](const GraphEdge& next) {
    return next.from == edge.to && next.port == relay_port(edge.input) && is_chained(next);
  };
  const auto found = std::ranges::find_if(graph.edges, relays);
  return found == graph.edges.end() ? nullptr : &*found;
}

NodeId reader_of(const JobGraph& graph, const GraphEdge& edge) {
  const GraphEdge* const relay = relaying_edge(graph, edge);
  return relay != nullptr ? relay->to : edge.to;
}

}  // namespace weir
