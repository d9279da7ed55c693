#include <weir/operators/version_funnel.hpp>

#include <algorithm>

#include <weir/operators/stream.hpp>
#include <weir/operators/typed_operator.hpp>

namespace weir {
namespace {

class VersionFunnel final : public ContextOperator {
 public:
  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    context.wake_at(context.now());
  }
  Progress on_processing_time(ProcessingTime /*now*/) override { return finish(); }
  Progress finish() override {
    context().emit_watermark(EventTime::max());
    return Progress::Done;
  }
  void process(BatchPtr batch, std::uint32_t /*input*/) override { context().emit(0, std::move(batch)); }
  bool makes_watermarks() const override { return true; }
};

}  // namespace

GraphNode version_funnel() {
  return {.name = {}, .parallelism = 1, .make = [] { return std::make_unique<VersionFunnel>(); }, .most_parallelism = 1};
}

void narrow_before_funnel(JobGraph& graph, NodeId funnel) {
  const auto feeding = detail::reachable(graph, funnel, detail::Direction::Upstream);
  const auto leaves = [&](const GraphEdge& edge) {
    return edge.from != funnel && feeding.contains(edge.from) && !feeding.contains(edge.to);
  };
  const auto is_wide = [&](NodeId node) { return graph.nodes[node].parallelism.value_or(1) > 1; };
  if (std::ranges::any_of(graph.edges, leaves) || std::ranges::any_of(feeding, is_wide)) return;
  for (const NodeId node : feeding) graph.nodes[node].parallelism = 1;
}

}  // namespace weir
