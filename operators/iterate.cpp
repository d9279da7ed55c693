#include <weir/operators/iterate.hpp>

namespace weir {
namespace {

constexpr std::uint32_t kFeedbackInput = 1;

}  // namespace

void close_loop(const StreamBase& head, const StreamBase& again, const RecordType& type) {
  JobGraph& graph = head.graph();
  const std::string& name = graph.nodes[head.node()].name;
  const auto below = detail::reachable(graph, head.node(), detail::Direction::Downstream);
  const auto above = detail::reachable(graph, again.node(), detail::Direction::Upstream);
  const auto inside = [&](NodeId node) { return below.contains(node) && above.contains(node); };
  if (!inside(head.node())) {
    throw Failure("loop '" + name + "': the feedback stream does not come from the loop's stream; derive it from the body's argument");
  }
  for (GraphEdge& edge : graph.edges) {
    if (!edge.in_loop) edge.in_loop = inside(edge.from) && inside(edge.to);
    else if (inside(edge.from) || inside(edge.to)) {
      throw Failure("loop '" + name + "' shares the operator '" + graph.nodes[inside(edge.from) ? edge.from : edge.to].name +
                    "' with another loop; loops cannot overlap or contain each other");
    }
  }
  graph.edges.push_back({again.node(), again.port(), head.node(), kFeedbackInput, again.routing(), &type,
                         InputChannel::Kind::Feedback, true});
}

}  // namespace weir
