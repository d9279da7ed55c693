// The slots of a partition's rows in sort order, so that a rank is a position. A partition may have millions of rows, so access, insertion
// and removal at any position, and searching, take logarithmic time. It is a B+ tree with subtree counts; a short sequence is a single
// array. A value type.
#pragma once

#include <algorithm>
#include <cstddef>
#include <vector>

#include <weir/rows/row_table.hpp>

namespace weir::rows {

class SlotSequence {
 public:
  std::size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }

  Slot at(std::size_t position) const { return parts_.empty() ? slots_[position] : at_in_parts(position); }
  /// Appends the slots from `first` up to `end`.
  void copy(std::size_t first, std::size_t end, std::vector<Slot>& out) const;

  /// Returns the length of the prefix for which `before` holds. The sequence must be partitioned by `before`.
  template <class Before>
  std::size_t count_while(const Before& before) const {
    std::size_t count = 0;
    const SlotSequence* node = this;
    while (!node->parts_.empty()) {
      const auto& parts = node->parts_;
      const auto next = std::partition_point(parts.begin() + 1, parts.end(), [&](const SlotSequence& part) { return before(part.at(0)); });
      node = &*(next - 1);
      for (const SlotSequence* part = parts.data(); part != node; ++part) count += part->size_;
    }
    return count + static_cast<std::size_t>(std::partition_point(node->slots_.begin(), node->slots_.end(), before) - node->slots_.begin());
  }

  void insert(std::size_t position, Slot slot);
  Slot erase(std::size_t position);

 private:
  static constexpr std::size_t kMostSlots = 256;  // per leaf; moving half of them costs as much as a cache miss
  static constexpr std::size_t kMostParts = 32;   // per inner node, whose sizes are summed on the way down

  Slot at_in_parts(std::size_t position) const;
  void insert_below(std::size_t position, Slot slot);
  bool is_overfull() const { return slots_.size() > kMostSlots || parts_.size() > kMostParts; }
  void split_part(std::size_t index);

  std::vector<Slot> slots_;          // in a leaf
  std::vector<SlotSequence> parts_;  // the children of an inner node; none is empty
  std::size_t size_ = 0;
};

}  // namespace weir::rows
