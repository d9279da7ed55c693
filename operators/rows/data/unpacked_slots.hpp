// The objects of a small accumulator take several times the memory of its values. Operators therefore keep the older ones only in their
// stored form, and this queue chooses them. Its limit grows whenever a packed accumulator gets a row, so that accumulators in steady use are
// not packed again and again. A value.
#pragma once

#include <cstddef>
#include <deque>

#include <weir/rows/row_table.hpp>

namespace weir::rows {

class UnpackedSlots {
 public:
  /// Call it when the accumulator of a slot is created or unpacked.
  void add(Slot slot) { slots_.push_back(slot); }
  /// Call it when a packed accumulator gets a row. `total` is the number of accumulators, packed or not.
  void note_reuse(std::size_t total) { limit_ += limit_ < total ? 1 : 0; }

  /// Calls pack(slot) for the oldest slots beyond the limit, and forgets them. A slot may have been erased or reused meanwhile.
  template <class Pack>
  void pack_oldest(const Pack& pack) {
    for (; slots_.size() > limit_; slots_.pop_front()) pack(slots_.front());
  }

 private:
  std::deque<Slot> slots_;
  std::size_t limit_ = 16'384;  // so many take a few megabytes
};

}  // namespace weir::rows
