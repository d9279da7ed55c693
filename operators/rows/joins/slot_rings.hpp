// A non-unique hash index over the slots of a RowTable. The slots whose hashes agree in their lower halves form a circular list, oldest
// first, which costs 8 bytes for each slot. The caller compares the keys. Not thread-safe.
#pragma once

#include <algorithm>
#include <vector>

#include <weir/rows/row_table.hpp>

namespace weir::rows {

class SlotRings {
 public:
  void add(std::uint64_t hash, Slot slot) {
    if (slot >= links_.size()) links_.resize(std::max<std::size_t>(slot + 1, links_.size() * 3 / 2));
    const Slot oldest = oldest_.noted(hash, slot);
    const Slot newest = oldest == slot ? slot : links_[oldest].earlier;
    links_[slot] = {newest, oldest};
    links_[newest].later = slot;
    links_[oldest].earlier = slot;
  }

  void remove(std::uint64_t hash, Slot slot) {
    const Links links = links_[slot];
    if (links.later == slot) return oldest_.erase(hash, slot);
    links_[links.earlier].later = links.later;
    links_[links.later].earlier = links.earlier;
    if (Slot& oldest = oldest_.noted(hash, slot); oldest == slot) oldest = links.later;
  }

  /// Visits the slots of a hash until `is_wanted` returns true, and returns whether it has.
  template <class Test>
  bool any_of(std::uint64_t hash, const Test& is_wanted) const {
    const Slot oldest = oldest_.find(hash, [](Slot) { return true; });
    if (oldest == kNoSlot) return false;
    Slot slot = oldest;
    do {
      if (is_wanted(slot)) return true;
      slot = links_[slot].later;
    } while (slot != oldest);
    return false;
  }

  /// The two steps of prefetching a search. The second returns the slot that it will probably find first, or kNoSlot.
  [[gnu::always_inline]] void prefetch(std::uint64_t hash) const { oldest_.prefetch(hash); }
  [[gnu::always_inline]] Slot prefetch_links(std::uint64_t hash) const {
    const Slot slot = oldest_.guess(hash);
    if (slot >= links_.size()) return kNoSlot;
    __builtin_prefetch(&links_[slot]);
    return slot;
  }

 private:
  struct Links {
    Slot earlier = kNoSlot;
    Slot later = kNoSlot;
  };

  SlotIndex oldest_;
  std::vector<Links> links_;
};

}  // namespace weir::rows
