// A HOP window may have thousands of slices, but differs from the previous window by only two. This class merges each slice about twice,
// however many windows contain it, using a queue made of two stacks. Slices before a split point are kept as suffix totals up to the split,
// and later slices as one running total. When the older slices are used up, the split moves to the end.
//
// It serves one key, and only order-independent aggregates; value sets are left to SlidingValues. It is not part of the checkpointed state,
// and must be discarded when a slice that it has seen changes. Not thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include <weir/rows/group_table.hpp>

namespace weir::rows {

class SlidingTotal {
 public:
  /// Both arguments must outlive this object.
  SlidingTotal(Aggregates& aggregates, const GroupTable& table) : aggregates_(aggregates), table_(table), spare_(aggregates) {}

  /// Merges into `total` the slices that end at or before `end`. From call to call `end` must increase, and slices may leave only at the
  /// front.
  void merge_into(Group total, const std::map<std::int64_t, Slot>& slices, std::int64_t end);

 private:
  void move_split(const std::map<std::int64_t, Slot>& slices, std::int64_t end);

  Aggregates& aggregates_;
  const GroupTable& table_;
  SpareGroups spare_;
  std::span<const Group> totals_;    // the running total, then one suffix total for each of older_
  std::vector<std::int64_t> older_;  // the ends of the slices before the split, the oldest last
  std::int64_t seen_ = 0;            // slices up to this one are in some total
};

}  // namespace weir::rows
