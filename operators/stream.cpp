#include <weir/operators/stream.hpp>

#include <string_view>
#include <unordered_set>

#include <weir/base/result.hpp>

namespace weir {

StreamBase::StreamBase(JobGraph& graph, NodeId node, std::uint32_t port) : StreamBase(graph, node, port, forward_routing()) {}
StreamBase::StreamBase(JobGraph& graph, NodeId node, std::uint32_t port, Routing routing)
    : graph_(&graph), node_(node), port_(port), routing_(std::move(routing)) {}
StreamBase::StreamBase(const StreamBase& other) = default;
StreamBase::StreamBase(StreamBase&& other) noexcept = default;
StreamBase& StreamBase::operator=(const StreamBase& other) = default;
StreamBase& StreamBase::operator=(StreamBase&& other) noexcept = default;
StreamBase::~StreamBase() = default;

NodeId add_node(JobGraph& graph, GraphNode::Kind kind, const std::string& verb, const StepOptions& options, OperatorFactory make) {
  std::string name = options.name;
  if (name.empty()) {
    std::unordered_set<std::string_view> taken;
    for (const GraphNode& node : graph.nodes) {
      if (node.name.starts_with(verb)) taken.insert(node.name);
    }
    name = verb;
    for (int number = 2; taken.contains(name); ++number) name = verb + "-" + std::to_string(number);
  }
  graph.nodes.push_back({std::move(name), kind, options.parallelism, options.fuse == Fuse::Yes, std::move(make)});
  graph.nodes.back().accumulates = true;  // unless the operation declares otherwise
  return static_cast<NodeId>(graph.nodes.size() - 1);
}

std::set<NodeId> detail::reachable(const JobGraph& graph, NodeId start, Direction direction) {
  std::set<NodeId> found{start};
  for (std::size_t before = 0; before != found.size();) {
    before = found.size();
    for (const GraphEdge& edge : graph.edges) {
      const auto [from, to] = direction == Direction::Downstream ? std::pair(edge.from, edge.to) : std::pair(edge.to, edge.from);
      if (found.contains(from)) found.insert(to);
    }
  }
  return found;
}

void add_edge(const StreamBase& from, const RecordType& type, NodeId node, std::uint32_t input) {
  const bool copies = from.routing().kind == Routing::Kind::Broadcast;
  from.graph().edges.push_back(
      {from.node(), from.port(), node, input, from.routing(), &type, copies ? InputChannel::Kind::Copies : InputChannel::Kind::Ordinary});
}

void require_event_time(const StreamBase& stream, const std::string& verb) {
  if (const auto source = stream.graph().source_without_event_time(stream.node())) {
    throw Failure(verb + " requires event time, but the records of '" + *source +
                  "' have none; assign it after that source: .event_time(&T::time, {.out_of_orderness = 5s})");
  }
}

}  // namespace weir
