#include <weir/operators/sink.hpp>

namespace weir::detail {

NodeId add_sink_node(JobGraph& graph, const std::string& name, const StepOptions& options, std::optional<std::uint32_t> most,
                     OperatorFactory make) {
  if (name.empty()) throw Failure("a sink has no name; name it: .sink(\"name\", sink)");
  const std::optional<std::uint32_t> parallelism = options.parallelism ? options.parallelism : most;
  if (most && *parallelism > *most) {
    throw Failure("sink '" + name + "' cannot have parallelism " + std::to_string(*parallelism) + "; at most " + std::to_string(*most));
  }
  const NodeId node = add_node(graph, GraphNode::Kind::Sink, "sink", {name, parallelism, options.fuse}, std::move(make));
  graph.nodes[node].most_parallelism = most;
  return node;
}

}  // namespace weir::detail
