#include <weir/operators/windowed.hpp>

namespace weir::detail {

WindowOptions checked(WindowOptions options) {
  if (options.allowed_lateness.count() >= 0) return options;
  throw Failure("window: the allowed lateness must not be negative: " + std::to_string(options.allowed_lateness.count()) + "ms");
}

NodeId add_windows(const StreamBase& stream, const WindowStep& step, OperatorFactory make) {
  if (step.by_event_time) require_event_time(stream, std::string(step.verb) + " '" + step.name + "' in windows");
  StepOptions options = named(step.verb, step.name, step.options);
  if (!step.keyed) options.parallelism = 1;
  const NodeId node = add_node(stream.graph(), GraphNode::Kind::Operator, step.verb, options, std::move(make));
  add_edge(stream, step.input, node, 0);
  if (!step.keyed) stream.graph().nodes[node].most_parallelism = 1;
  if (step.by_clock) stream.graph().nodes[node].times = GraphNode::Times::Given;
  return node;
}

void refuse_windows(const char* verb, const std::string& name, const std::string& fault) {
  throw Failure(std::string(verb) + " '" + name + "': " + fault);
}

}  // namespace weir::detail
