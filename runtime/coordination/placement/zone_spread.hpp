// Nodes of one zone tend to fail together, so replicas and voters should be in different zones. A node without a label shares its zone with
// no other node; otherwise the first node that gets a label would receive a replica of everything. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace weir {

/// The zone labels by node id or by voter id.
using ZoneLabels = std::map<std::uint64_t, std::string>;

inline std::string_view zone_label(const ZoneLabels& labels, std::uint64_t node) {
  const auto found = labels.find(node);
  return found == labels.end() ? std::string_view() : found->second;
}

/// Counts chosen nodes by zone. The labels must outlive it.
class ZoneSpread {
 public:
  explicit ZoneSpread(const ZoneLabels& labels) : labels_(labels) {}
  template <class Nodes>
  ZoneSpread(const ZoneLabels& labels, const Nodes& chosen) : labels_(labels) {
    for (const std::uint64_t node : chosen) add(node);
  }

  void add(std::uint64_t node) {
    const std::string_view zone = zone_label(labels_, node);
    if (zone.empty() || ++counts_[zone] == 1) ++zones_;
  }
  /// Returns the number of distinct zones of the chosen nodes.
  std::size_t zones() const { return zones_; }
  /// Returns how many chosen nodes have the label of this node, or 0 if it has none.
  std::size_t in_zone_of(std::uint64_t node) const {
    const auto found = counts_.find(zone_label(labels_, node));
    return found == counts_.end() ? 0 : found->second;
  }
  /// Chooses the first candidate of the least used zones, and removes it from `candidates`, which must not be empty.
  template <class Nodes>
  std::uint64_t take_from(Nodes& candidates) {
    const auto best = std::ranges::min_element(candidates, {}, [this](std::uint64_t node) { return in_zone_of(node); });
    const std::uint64_t node = *best;
    candidates.erase(best);
    add(node);
    return node;
  }

 private:
  const ZoneLabels& labels_;
  std::map<std::string_view, std::size_t> counts_;
  std::size_t zones_ = 0;
};

}  // namespace weir
