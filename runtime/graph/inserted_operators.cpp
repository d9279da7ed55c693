#include <weir/graph/inserted_operators.hpp>

#include <algorithm>

namespace weir {

std::string label_before_insertion(const Plan& plan, std::size_t graph_edge) {
  const NodeId sender = plan.graph.edges[graph_edge].from;
  const std::string& name = plan.graph.nodes[sender].name;
  const auto input = std::ranges::find(plan.graph.edges, sender, &GraphEdge::to);
  if (name.find(kCompactionSuffix) == std::string::npos || input == plan.graph.edges.end()) return {};
  return plan.graph.nodes[input->from].name + plan.labels[graph_edge].substr(name.size());
}

}  // namespace weir
