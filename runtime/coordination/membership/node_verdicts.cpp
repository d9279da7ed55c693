#include <weir/coordination/node_verdicts.hpp>

#include <weir/base/parse_whole.hpp>

namespace weir {
namespace {

constexpr const char* kDeadNodeEntries = "dead-node";

}  // namespace

NodeVerdicts node_verdicts(const StoredEntries& entries) {
  NodeVerdicts verdicts;
  for (const auto& [name, entry] : entries.of_kind(kDeadNodeEntries)) {
    const std::size_t space = entry.value.find(' ');
    const auto node = parse_whole<std::uint64_t>(name);
    const auto incarnation = parse_whole<std::uint64_t>(entry.value.substr(0, space));
    if (node && incarnation) verdicts[*node] = {*incarnation, entry.value.substr(space + 1), entry.version};
  }
  return verdicts;
}

bool has_verdict(const StoredEntries& entries, ClusterNodeId node) {
  return entries.find(kDeadNodeEntries, std::to_string(node)) != nullptr;
}

EntryChange store_verdict(ClusterNodeId node, const NodeVerdict& verdict) {
  return {kDeadNodeEntries, std::to_string(node), std::to_string(verdict.incarnation) + " " + verdict.why, verdict.version};
}

EntryChange erase_verdict(ClusterNodeId node, const NodeVerdict& verdict) {
  return {kDeadNodeEntries, std::to_string(node), std::nullopt, verdict.version};
}

}  // namespace weir
