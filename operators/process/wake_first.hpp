// An operator's timers are a queue in memory, which follows the rows that are loaded, and for the other rows their dues on disk: in the first
// lane, and in order of the key's hash.
#pragma once

#include <algorithm>
#include <optional>

#include <weir/operators/timer_buckets.hpp>
#include <weir/state/hot_table.hpp>

namespace weir {

/// Wakes pages until the queue has the first timer of all up to `until`, and those of that time whose hashes have the same upper half. False
/// when that takes more than one step: the operator's call should end then, so that the pages can leave again.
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

/// No timer is due before this, in memory or on disk. Empty: there is none.
inline std::optional<std::int64_t> earliest_due(std::optional<std::int64_t> in_memory, const HotTable& table,
                                                DueLane lane = DueLane::First) {
  const std::optional<DueAt> on_disk = table.next_on_disk(lane);
  return on_disk ? std::min(on_disk->time, in_memory.value_or(on_disk->time)) : in_memory;
}

}  // namespace weir
