#include <weir/coordination/release_fit.hpp>

#include <algorithm>

namespace weir {
namespace {

std::string series_with_most_room(const std::vector<PlacementNode>& nodes) {
  std::map<std::string, std::uint64_t> room;
  for (const PlacementNode& node : nodes) room[node.series] += node.slots - std::min(node.slots, node.taken);
  std::pair<std::uint64_t, std::string> most;
  for (const auto& [series, slots] : room) most = std::max(most, {slots, series});
  return most.second;
}

}  // namespace

void ReleaseFit::needs(const std::string& bundle, const std::string& series) {
  if (!series.empty()) series_[bundle] = series;
}

std::vector<PlacementNode> ReleaseFit::fitting(const std::string& bundle, std::vector<PlacementNode> nodes) const {
  const auto needed = series_.find(bundle);
  if (needed == series_.end() && !apart_.contains(bundle)) return nodes;
  const std::string series = needed != series_.end() ? needed->second : series_with_most_room(nodes);
  std::erase_if(nodes, [&](const PlacementNode& node) { return node.series != series; });
  return nodes;
}

Result<std::vector<ClusterNodeId>> ReleaseFit::place(const std::string& bundle, const PlacementRequest& request,
                                                     const std::vector<PlacementNode>& nodes) const {
  const std::vector<PlacementNode> fit = fitting(bundle, nodes);
  auto placed = weir::place(request, fit);
  if (placed || fit.size() == nodes.size()) return placed;
  const auto needed = series_.find(bundle);
  if (needed == series_.end())
    return placed.error().with_context("", "; the cluster's two releases plan it differently, so it runs on only one");
  return placed.error().with_context("", "; only nodes of Weir " + needed->second + " run its bundle");
}

bool has_several_series(const std::vector<PlacementNode>& nodes) {
  return std::ranges::any_of(nodes, [&](const PlacementNode& node) { return node.series != nodes.front().series; });
}

}  // namespace weir
