// Merges an operator's two sources of timers: an in-memory queue for the loaded rows, and the deadlines of the pages on disk, which are in
// DueLane::First and ordered by key hash.
#pragma once

#include <algorithm>
#include <optional>

#include <weir/operators/timer_buckets.hpp>
#include <weir/state/hot_table.hpp>

namespace weir {

/// Loads pages until the queue holds the earliest timer up to `until`, and all timers with the same time and upper hash half. Returns false
/// if that takes more than one step. The operator should then return, so that the pages can be evicted again.
template <class K>
bool wake_first(const HotTable& table, TimerBuckets<K>& queue, std::int64_t until) {
  constexpr int kWakesPerStep = 32;
  constexpr std::uint64_t kLowerHalf = 0xffffffff;
  for (int wakes = 0; wakes < kWakesPerStep; ++wakes) {
    const std::optional<DueAt> on_disk = table.next_on_disk(DueLane::First);
    if (!on_disk || on_disk->time > until) return true;
    const std::int64_t first = queue.next().value_or(std::numeric_limits<std::int64_t>::max());
    if (queue.size() > 0 && first <= on_disk->time && DueAt{first, queue.first().hash | kLowerHalf} < *on_disk) return true;
    table.wake(DueLane::First, until);
  }
  return false;
}

/// Returns a lower bound for the next timer, in memory or on disk, or nullopt if there is none.
inline std::optional<std::int64_t> earliest_due(std::optional<std::int64_t> in_memory, const HotTable& table,
                                                DueLane lane = DueLane::First) {
  const std::optional<DueAt> on_disk = table.next_on_disk(lane);
  return on_disk ? std::min(on_disk->time, in_memory.value_or(on_disk->time)) : in_memory;
}

}  // namespace weir
