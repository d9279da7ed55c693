#include <weir/operators/pipeline.hpp>

namespace weir {

Pipeline::Pipeline(std::string name) { graph_.name = std::move(name); }
Pipeline::~Pipeline() = default;

NodeId Pipeline::add_source(const std::string& name, const StepOptions& options, std::function<std::unique_ptr<AnySource>()> make) {
  if (name.empty()) throw Failure("a source has no name; name it: pipeline.source(\"name\", source)");
  return add_node(graph_, GraphNode::Kind::Source, "source", {name, options.parallelism, options.fuse},
                  [make = std::move(make)] { return std::make_unique<ReadSplits>(make()); });
}

JobGraph Pipeline::take_graph() { return std::exchange(graph_, {}); }

void Pipeline::set_reads(NodeId source, std::vector<std::string> paths) { graph_.nodes[source].reads = std::move(paths); }

}  // namespace weir
