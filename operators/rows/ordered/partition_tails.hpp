// A top-n over updating input keeps all rows, but reads only the first ranks. On disk, a partition with many rows therefore keeps just its
// first rows in SortedPartitions. The rest, its tail, are the rows of a large key (large_keys.hpp). Every row of a tail sorts after all
// other rows of its partition, and a partition with a tail has at least one other row beyond the last rank.
//
//   head     := arrival                  8 bytes; all rows of the tail have arrived before it
//   position := 'o' sort-key arrival     the value is that of sorted_partitions.hpp
//             | 'r' hash arrival         an index for retractions, by 8 bytes of the row's hash; the value is one byte
//
// Adding a row to a tail reads nothing. Not thread-safe.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include <weir/rows/large_keys.hpp>
#include <weir/rows/sorted_partitions.hpp>

namespace weir::rows {

class PartitionTails {
 public:
  /// Borrows the partitions, which must be open. Their first `ranks` rows never enter a tail.
  PartitionTails(OperatorState& state, const Partitioning& partitioning, SortedPartitions& sorted, std::size_t ranks);

  void fetch(std::span<const RowKey> keys) const { keys_.fetch(keys); }
  /// Call it before a row is added to a partition or retracted from it. Returns the tail, or kNoSlot if there is none.
  Slot prepare(Slot partition) { return keys_.may_have_keys() || sorted_.table().is_on_disk() ? prepare_on_disk(partition) : kNoSlot; }
  /// Adds the row of the last SortedPartitions::position_for(), which has placed it after all others.
  void add(Slot tail, Slot partition, const RowBatch& batch, std::size_t row, const SortedPartitions::Head& head);
  /// Removes the first row that equals that of the last SortedPartitions::find(). Returns false if there is none.
  bool retract(Slot tail, Slot partition);
  /// Moves rows of the prepared partitions into tails. Call it before SortedPartitions::release(), which erases them.
  void trim();
  void erase(Slot partition);

  /// With state in memory, moves the restored tails into their partitions; see LargeKeys.
  void take_restored();

 private:
  Slot prepare_on_disk(Slot partition);
  /// Returns false if the tail has become empty and was removed.
  bool refill(Slot tail, Slot partition);
  void trim(Slot partition);
  /// `order` is a row's sort key and arrival. An empty `value` erases the row.
  void write(Slot tail, std::string_view order, std::string_view row, std::string_view value);

  SortedPartitions& sorted_;
  std::size_t ranks_;
  LargeKeys keys_;
  std::vector<Slot> overfull_;  // partitions, possibly repeated
  std::string position_;
};

}  // namespace weir::rows
