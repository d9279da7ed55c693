#include <weir/state/slot_index.hpp>

#include <algorithm>

namespace weir {

void SlotIndex::clear() {
  std::fill(entries_.begin(), entries_.end(), Entry{});
  size_ = 0;
}

void SlotIndex::grow() {
  Entries old(entries_.empty() ? 16 : entries_.size() * 2);
  old.swap(entries_);
  mask_ = entries_.size() - 1;
  for (const Entry& entry : old) {
    if (entry.slot != kNone) place(entry);
  }
}

}  // namespace weir
