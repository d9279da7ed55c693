// Computes DISTINCT aggregates and percentiles over the HOP windows of one key. Merging a window's slices would process each value once per
// window that contains it. This class keeps the window's values, so a value is processed only when its slice enters and when it leaves.
//
// Requires Aggregates::values_slide(). It is not part of the checkpointed state. Not thread-safe.
#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <set>
#include <vector>

#include <weir/rows/group_table.hpp>

namespace weir::rows {

class SlidingValues {
 public:
  /// Both arguments must outlive this object.
  SlidingValues(Aggregates& aggregates, const GroupTable& table)
      : aggregates_(aggregates), table_(table), spare_(aggregates), total_(spare_.make(1).front()), slices_with_(aggregates.size()) {}

  /// Merges into `total` the slices that end at or before `end`. `end` must increase from call to call. Returns `total`,
  /// whose bags are valid until the next call of either function.
  Group merge_into(Group total, const std::map<std::int64_t, Slot>& slices, std::int64_t end);
  /// Call it before a slice is changed or erased. If the slice still exists at the next merge_into(), it is counted again.
  void take_out(std::int64_t slice, Slot slot);

 private:
  Aggregates& aggregates_;
  const GroupTable& table_;
  SpareGroups spare_;
  Group total_;
  std::vector<CountedValues> slices_with_;                        // by call
  std::int64_t seen_ = std::numeric_limits<std::int64_t>::min();  // slices up to this one are in the total
  std::set<std::int64_t> taken_out_;                              // except these
};

}  // namespace weir::rows
