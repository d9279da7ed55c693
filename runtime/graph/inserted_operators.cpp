#include <weir/graph/inserted_operators.hpp>

#include <algorithm>

namespace weir {

std::string label_before_insertion(const Plan& plan, std::size_t graph_edge) {
  const std::vector<GraphNode>& nodes = plan.graph.nodes;
  const NodeId sender = plan.graph.edges[graph_edge].from;
  NodeId former = sender;
  while (nodes[former].inserted) {
    const auto input = std::ranges::find(plan.graph.edges, former, &GraphEdge::to);
    if (input == plan.graph.edges.end()) return {};
    former = input->from;
  }
  return former == sender ? "" : nodes[former].name + plan.labels[graph_edge].substr(nodes[sender].name.size());
}

}  // namespace weir
