// An ordered index on one column of a materialized view, for ranges and for ORDER BY with LIMIT. Each block of slots is sorted separately,
// once searches have spent about as much on it as sorting costs. So no step blocks the task for long, a single query builds nothing, and
// a new row only marks its slot. Erased rows stay listed: the reader checks every slot that it gets. Not thread-safe.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include <weir/rows/row_table.hpp>
#include <weir/rows/view_filter.hpp>

namespace weir::rows {

class SortedViewIndex {
 public:
  static constexpr Slot kBlockSlots = 16'384;  // sorting them takes about a millisecond

  struct Entry {
    std::uint64_t key = 0;  // see abbreviated_key()
    Slot slot = 0;
  };

  struct Block {
    std::vector<Entry> entries;  // by key
    std::vector<Slot> added;     // the slots that have received a row since the sort
    std::vector<bool> is_added;  // by offset; empty while the block is not sorted
    std::size_t unsorted_visits = 0;

    bool is_sorted() const { return !is_added.empty(); }
    bool is_current(const Entry& entry) const { return !is_added[entry.slot % kBlockSlots]; }
    /// Both bounds are inclusive.
    std::span<const Entry> between(std::uint64_t low, std::uint64_t high) const;
  };

  /// The table and the fields must outlive this object.
  SortedViewIndex(const RowTable& table, const Fields& fields, std::uint32_t column);

  /// Call it after an entry is added to the table.
  void add(Slot slot);
  /// Notes a search of the slot's block. Returns true if it has sorted the block for that.
  bool prepare(Slot slot);
  /// Call prepare() first.
  const Block& block_of(Slot slot) const { return blocks_[slot / kBlockSlots]; }

 private:
  const RowTable& table_;
  std::uint32_t column_;
  Storage storage_;
  RowSplitter splitter_;
  std::vector<Block> blocks_;
};

}  // namespace weir::rows
