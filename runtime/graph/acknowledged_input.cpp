#include <weir/graph/acknowledged_input.hpp>

#include <algorithm>

namespace weir {
namespace {

bool is_acknowledging(const GraphNode& node) { return node.acknowledges != Acknowledges::Never; }

bool consumes_input(const GraphNode& node) { return is_acknowledging(node) && node.acknowledges != Acknowledges::Progress; }

/// Clients would time out, and the retained log of a database would fill its disk.
bool can_withhold(const GraphNode& source) { return source.acknowledges != Acknowledges::Requests && !source.transactional; }

/// A function's state is not known before it is opened, but records can share some only if their routing brings them together.
bool is_accumulating(const JobGraph& graph, NodeId id) {
  using enum Routing::Kind;
  const GraphNode& node = graph.nodes[id];
  const auto groups = [&](const GraphEdge& edge) {
    const Routing::Kind kind = edge.routing.kind;
    return edge.to == id && (kind == Key || kind == Global || kind == Broadcast || edge.key_routing || node.most_parallelism == 1U);
  };
  return node.kind == GraphNode::Kind::Operator && node.accumulates && std::ranges::any_of(graph.edges, groups);
}

bool keeps_earlier_rows(const JobGraph& graph, NodeId id) { return graph.nodes[id].keyed || graph.nodes[id].commit_group; }

/// Returns the nearest such node that the source feeds, or null.
const GraphNode* first_fed_by(const JobGraph& graph, NodeId source, bool (*matches)(const JobGraph&, NodeId)) {
  std::vector<bool> is_reached(graph.nodes.size());
  std::vector<NodeId> reached{source};
  for (std::size_t next = 0; next < reached.size(); ++next) {
    for (const GraphEdge& edge : graph.edges) {
      if (edge.from != reached[next] || is_reached[edge.to]) continue;
      if (matches(graph, edge.to)) return &graph.nodes[edge.to];
      is_reached[edge.to] = true;
      reached.push_back(edge.to);
    }
  }
  return nullptr;
}

}  // namespace

bool acknowledges_input(const JobGraph& graph) { return std::ranges::any_of(graph.nodes, is_acknowledging); }

Downstream find_downstream(const JobGraph& graph, NodeId source) {
  const GraphNode& node = graph.nodes[source];
  const GraphNode* holder = consumes_input(node) && can_withhold(node) ? first_fed_by(graph, source, is_accumulating) : nullptr;
  return {holder != nullptr ? holder->name : "", first_fed_by(graph, source, keeps_earlier_rows) != nullptr};
}

std::optional<std::string> temporary_state_warning(const JobGraph& graph) {
  std::optional<std::string> warning;
  for (NodeId id = 0; id < graph.nodes.size(); ++id) {
    const GraphNode& source = graph.nodes[id];
    if (!consumes_input(source) || first_fed_by(graph, id, is_accumulating) == nullptr) continue;
    const std::string cause = "source '" + source.name + "' feeds state that is temporary, so ";
    if (!can_withhold(source))
      return cause + "the rows in open windows, joins and aggregates are lost when the job ends; pass --state-dir to keep them";
    warning = cause + "it acknowledges nothing while the job runs, and the next run reads the same input; pass --state-dir, or " +
              (source.acknowledges == Acknowledges::Always ? "set 'acknowledge' = 'on-receipt'"
                                                           : "for Kafka set 'scan.commit-despite-temporary-state' = 'true'");
  }
  return warning;
}

}  // namespace weir
