#include <weir/operators/predict.hpp>

#include <weir/operators/version_funnel.hpp>

namespace weir::detail {

void feed_model_versions(const Stream<ModelVersion>& versions, NodeId model) {
  JobGraph& graph = versions.graph();
  GraphNode node = version_funnel();
  node.name = graph.nodes[model].name + "-versions";
  const auto funnel = static_cast<NodeId>(graph.nodes.size());
  graph.nodes.push_back(std::move(node));
  versions.global().feed(funnel, 0);
  narrow_before_funnel(graph, funnel);
  Stream<ModelVersion>(graph, funnel, 0).broadcast().feed(model, ModelOperator::kVersionsInput);
}

}  // namespace weir::detail
