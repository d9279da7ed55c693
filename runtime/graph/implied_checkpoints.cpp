#include <weir/graph/implied_checkpoints.hpp>

#include <algorithm>

#include <weir/dataflow/kept_view.hpp>
#include <weir/graph/commit_groups.hpp>
#include <weir/graph/keyed_sinks.hpp>

namespace weir {

std::optional<Duration> implied_checkpoint_interval(const JobGraph& graph) {
  constexpr Duration kImpliedInterval{1000};  // the default flush interval of Flink's JDBC sink
  if (std::ranges::count(graph.nodes, Acknowledges::Always, &GraphNode::acknowledges) > 0) return kImpliedInterval;
  if (needs_consistent_barriers(graph)) return kImpliedInterval;
  const auto needs_checkpoints = [](const GraphNode& node) { return node.commit_group || node.name.starts_with(kViewPrefix); };
  if (!keeps_transactions_whole(graph) || std::ranges::none_of(graph.nodes, needs_checkpoints)) return std::nullopt;
  return kImpliedInterval;
}

}  // namespace weir
