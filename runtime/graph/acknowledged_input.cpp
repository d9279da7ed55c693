#include <weir/graph/acknowledged_input.hpp>

#include <algorithm>

#include <weir/graph/chained_readers.hpp>

namespace weir {
namespace {

bool is_acknowledging(const GraphNode& node) { return node.acknowledges != Acknowledges::Never; }

bool consumes_input(const GraphNode& node) { return is_acknowledging(node) && node.acknowledges != Acknowledges::Progress; }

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

bool is_select_sink(const JobGraph& graph, NodeId id) { return graph.nodes[id].prints_select; }

/// Returns the nearest such node that the source feeds, or null.
const GraphNode* first_fed_by(const JobGraph& graph, NodeId source, bool (*matches)(const JobGraph&, NodeId)) {
  std::vector<bool> is_reached(graph.nodes.size());
  std::vector<NodeId> reached{source};
  for (std::size_t next = 0; next < reached.size(); ++next) {
    for (const GraphEdge& edge : graph.edges) {
      if (edge.from != reached[next]) continue;
      const NodeId reader = reader_of(graph, edge);
      if (is_reached[reader]) continue;
      if (matches(graph, reader)) return &graph.nodes[reader];
      is_reached[reader] = true;
      reached.push_back(reader);
    }
  }
  return nullptr;
}

std::string temporary_state_advice(const GraphNode& source) {
  const std::string advice = "; pass --state-dir, or ";
  if (source.acknowledges == Acknowledges::Always && !source.transactional) return advice + "set 'acknowledge' = 'on-receipt'";
  return advice + (source.acknowledges == Acknowledges::IfCheckpointed ? "for Kafka " : "") +
         "set 'scan.commit-despite-temporary-state' = 'true'";
}

}  // namespace

bool acknowledges_input(const JobGraph& graph) { return std::ranges::any_of(graph.nodes, is_acknowledging); }

Downstream find_downstream(const JobGraph& graph, NodeId source) {
  const GraphNode& node = graph.nodes[source];
  const GraphNode* holder = consumes_input(node) ? first_fed_by(graph, source, is_accumulating) : nullptr;
  return {holder != nullptr ? holder->name : "", first_fed_by(graph, source, keeps_earlier_rows) != nullptr,
          first_fed_by(graph, source, is_select_sink) != nullptr};
}

void check_temporary_state(const JobGraph& graph) {
  for (NodeId id = 0; id < graph.nodes.size(); ++id) {
    if (graph.nodes[id].acknowledges != Acknowledges::Requests) continue;
    if (const GraphNode* holder = first_fed_by(graph, id, is_accumulating)) {
      throw Failure("source '" + graph.nodes[id].name + "' would acknowledge rows that exist only in the temporary state of '" +
                    holder->name + "' and are lost when the job ends" + temporary_state_advice(graph.nodes[id]));
    }
  }
}

std::optional<std::string> temporary_state_warning(const JobGraph& graph) {
  std::optional<std::string> warning;
  for (NodeId id = 0; id < graph.nodes.size(); ++id) {
    const GraphNode& source = graph.nodes[id];
    if (!consumes_input(source) || first_fed_by(graph, id, is_accumulating) == nullptr) continue;
    warning = "source '" + source.name + "' feeds state that is temporary, so it acknowledges nothing while the job runs, " +
              (source.transactional ? "the database retains its log, " : "") + "and the next run reads the same input" +
              temporary_state_advice(source);
    if (source.transactional) break;  // this warning matters most
  }
  return warning;
}

}  // namespace weir
