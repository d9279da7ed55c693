#include <weir/graph/sink_committers.hpp>

#include <algorithm>
#include <map>

#include <weir/graph/keyed_sinks.hpp>
#include <weir/graph/shared_committer.hpp>

namespace weir {
namespace {

struct CommitterFactory {
  std::vector<OperatorFactory> of_sinks;

  std::unique_ptr<Operator> operator()() const {
    std::unique_ptr<Operator> committer = of_sinks.front()();
    if (auto* shared = dynamic_cast<SharedCommitter*>(committer.get())) {
      for (std::size_t i = 1; i < of_sinks.size(); ++i) shared->merge(dynamic_cast<const SharedCommitter&>(*of_sinks[i]()));
    }
    return committer;
  }
};

void add_committer(JobGraph& graph, const std::vector<NodeId>& sinks) {
  const auto id = static_cast<NodeId>(graph.nodes.size());
  GraphNode committer;
  // Reordering the sinks must not rename the committer's state.
  const auto name_of_sink = [&](NodeId sink) { return graph.nodes[sink].name; };
  committer.name = committer_name(name_of_sink(std::ranges::min(sinks, {}, name_of_sink)));
  while (std::ranges::count(graph.nodes, committer.name, &GraphNode::name) > 0) committer.name += "'";
  committer.kind = GraphNode::Kind::Sink;
  committer.parallelism = committer.most_parallelism = 1;
  CommitterFactory make;
  for (std::uint32_t input = 0; const NodeId sink : sinks) {
    const FactoryWithCommitter& factory = *graph.nodes[sink].make.target<FactoryWithCommitter>();
    make.of_sinks.push_back(factory.make_committer);
    std::shared_ptr<const KeyedSink>& keyed = graph.nodes[sink].keyed;
    if (keyed && factory.input_routing)
      keyed = std::make_shared<KeyedSink>(KeyedSink{keyed->options, through_key_groups(*factory.input_routing)});
    for (GraphEdge& edge : graph.edges) {
      if (edge.to != sink || !factory.input_routing) continue;
      edge.routing = keyed ? keyed->routing : *factory.input_routing;
      edge.key_routing.reset();
    }
    graph.edges.push_back({sink, FactoryWithCommitter::kPort, id, input++, broadcast_routing(), factory.type, InputChannel::Kind::Copies});
  }
  committer.make = std::move(make);
  graph.nodes.push_back(std::move(committer));
}

}  // namespace

bool is_committer(const GraphNode& node) { return node.make.target<CommitterFactory>() != nullptr; }

void add_committers(JobGraph& graph) {
  if (std::ranges::any_of(graph.nodes, is_committer)) return;
  std::map<std::string, std::vector<NodeId>> targets;
  for (NodeId id = 0; id < graph.nodes.size(); ++id) {
    const GraphNode& node = graph.nodes[id];
    const auto* factory = node.make.target<FactoryWithCommitter>();
    if (factory != nullptr) targets[factory->target.empty() ? '\0' + node.name : factory->target].push_back(id);
  }
  for (const auto& [target, sinks] : targets) add_committer(graph, sinks);
}

}  // namespace weir
