#include <weir/graph/acknowledged_input.hpp>

#include <algorithm>

namespace weir {
namespace {

bool is_acknowledging(const GraphNode& node) { return node.acknowledges != Acknowledges::Never; }

/// The graph does not say which operators have state, but keys and event times serve no others.
bool may_hold_records(const JobGraph& graph) {
  return std::ranges::any_of(graph.edges, [&](const GraphEdge& edge) {
    const GraphNode& receiver = graph.nodes[edge.to];
    return receiver.kind == GraphNode::Kind::Operator &&
           (edge.routing.kind == Routing::Kind::Key || receiver.times == GraphNode::Times::Given);
  });
}

}  // namespace

bool acknowledges_input(const JobGraph& graph) { return std::ranges::any_of(graph.nodes, is_acknowledging); }

std::optional<std::string> temporary_state_warning(const JobGraph& graph) {
  const auto source = std::ranges::find_if(graph.nodes, is_acknowledging);
  if (source == graph.nodes.end() || !may_hold_records(graph)) return std::nullopt;
  return "source '" + source->name + "' consumes its input, and the job's state is temporary, so the rows in open windows, joins and " +
         "aggregates are lost when the job ends; pass --state-dir to keep them";
}

}  // namespace weir
