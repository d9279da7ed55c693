// A top-n over updating input keeps all rows, but reads only the first ranks. On disk, a partition with many rows therefore keeps just its
// first rows in SortedPartitions. The rest, its tail, are the rows of a large key (large_keys.hpp). Every row of a tail sorts after all
// other rows of its partition, and a partition with a tail has at least one other row beyond the last rank.
//
//   head     := Head sort-key            rows with greater sort keys are in the tail
//   position := 'o' sort-key arrival     the value is that of sorted_partitions.hpp
//             | 'r' hash arrival         an index for retractions, by 8 bytes of the row's hash; the value is one byte
//
// Most rows sort after the key in the head, and are added or retracted without the partition's page. With a TTL the page is always loaded,
// since it records the time of the last write. Not thread-safe.
#pragma once

#include <cstddef>
#include <string>
#include <unordered_map>
#include <vector>

#include <weir/rows/large_keys.hpp>
#include <weir/rows/sorted_partitions.hpp>

namespace weir::rows {

class PartitionTails {
 public:
  /// Borrows the partitions, which must be open. Their first `ranks` rows never enter a tail.
  PartitionTails(OperatorState& state, const Partitioning& partitioning, SortedPartitions& sorted, std::size_t ranks);

  /// Takes the place of SortedPartitions::prefetch().
  void prefetch(const RowBatch& batch, std::span<const RowKey> keys);
  /// Call it before a row is added to a partition or retracted from it. Returns the tail, or kNoSlot if there is none.
  /// If the row belongs to the tail, the partition may seem to be empty.
  Slot prepare(Slot partition, const RowBatch& batch, std::size_t row) {
    return keys_.may_have_keys() || sorted_.table().is_on_disk() ? prepare_on_disk(partition, batch, row) : kNoSlot;
  }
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
  struct Head {
    std::uint64_t arrival = 0;  // all rows of the tail have arrived before it
    std::uint64_t ranks = 0;    // of the query that has last used the page
  };

  Head head_of(Slot tail) const { return LargeKeys::struct_in<Head>(keys_.head_bytes(tail).substr(0, sizeof(Head))); }
  std::string_view bound_of(Slot tail) const { return keys_.head_bytes(tail).substr(sizeof(Head)); }
  void set_head(Slot tail, const Head& head, std::string_view bound);
  /// Writes the head for the partition's current rows.
  void renew_head(Slot tail, Slot partition);
  bool needs_page(Slot tail, const RowBatch& batch, std::size_t row);
  Slot prepare_on_disk(Slot partition, const RowBatch& batch, std::size_t row);
  /// Returns false if the tail has become empty and was removed.
  bool refill(Slot tail, Slot partition);
  void trim(Slot partition);
  /// `order` is a row's sort key and arrival. An empty `value` erases the row.
  void write(Slot tail, std::string_view order, std::string_view row, std::string_view value);
  /// As retract(), for the copies of the row from this arrival on.
  bool retract_from(Slot tail, const SortedPartitions::Entry& sought, std::string_view arrival);
  std::uint64_t hash_in_tail(Slot tail, std::string_view row) const;

  SortedPartitions& sorted_;
  std::size_t ranks_;
  bool has_ttl_;
  LargeKeys keys_;
  std::vector<Slot> overfull_;  // partitions, possibly repeated
  /// By hash_in_tail(), the arrival of a retracted row's next copy. A search begins there, after the tombstones of the earlier copies.
  std::unordered_map<std::uint64_t, std::string> next_copies_;

  // Scratch space.
  std::string position_;
  std::string head_;
  std::vector<RowKey> paged_keys_;
};

}  // namespace weir::rows
