// Estimates how hot a key is from the report of a task that sends it.
#pragma once

#include <numeric>

#include <weir/dataflow/task_figures.hpp>
#include <weir/state/key_ranges.hpp>

namespace weir::diagnosis {

/// Returns a key's share of the records that a task sends to a vertex. With too few samples, it returns that of the key's bin.
inline double share_of_key(const wire::TaskFigures& sender, std::uint32_t vertex, const wire::HotKey& key, std::uint32_t key_groups) {
  constexpr double kLeastRecords = 30;  // with fewer, chance alone makes a key look hot
  if (key.share) return *key.share;
  const auto bins = sender.key_loads.find(vertex);
  const std::size_t bin = key.group >> bin_shift(key_groups);
  if (bins == sender.key_loads.end() || bin >= bins->second.size()) return 0;
  const double all = std::accumulate(bins->second.begin(), bins->second.end(), 0.0);
  return all < kLeastRecords ? 0 : static_cast<double>(bins->second[bin]) / all;
}

}  // namespace weir::diagnosis
