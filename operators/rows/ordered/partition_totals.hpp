// In an OVER window whose frame is the whole partition, all rows have one result. Computing it again after a change reads the rows behind
// that change, even if the result stays the same. This class instead keeps a retractable accumulator for each partition in which that has
// become costly, so that an unchanged result costs logarithmic time.
//
// The accumulators are in memory only, and the caller erases one when its partition is evicted. A row's note is its emitted result, as in
// over_results.hpp. Not thread-safe.
#pragma once

#include <map>
#include <set>

#include <weir/rows/accumulator.hpp>
#include <weir/rows/packed_emitter.hpp>
#include <weir/rows/sorted_partitions.hpp>

namespace weir::rows {

class PartitionTotals {
 public:
  /// Returns true if the results are independent of the order in which rows are added and retracted.
  static bool can_maintain(const std::vector<AggregateCall>& calls, const Fields& input);

  /// `sorted` must outlive this object.
  PartitionTotals(const std::vector<AggregateCall>& calls, Fields input, SortedPartitions& sorted);

  /// A row that has just been inserted into `sorted`, or taken from it.
  struct Change {
    Slot partition = kNoSlot;
    Slot stored = kNoSlot;
    std::size_t position = 0;
  };
  /// Returns false if the partition has no accumulator yet, so that the caller must compute its results in this step.
  bool apply(const Change& change, const RowBatch& in, std::size_t row);
  /// Emits the results of this step. Returns the average number of earlier rows that a changed partition has updated, or nothing if no
  /// partition with an accumulator has changed. Call it after the caller's own results, and before `sorted` releases its rows.
  std::optional<std::size_t> end_step(PackedEmitter& out);
  /// A partition that had to be loaded from disk gets no accumulator in this step, since it is likely to be evicted again.
  void note_loaded(Slot partition) { loaded_.insert(partition); }
  void erase(Slot partition) { totals_.erase(partition); }

 private:
  Accumulator total_of(Slot partition);
  std::size_t emit(Slot partition, const std::vector<Slot>& inserted, std::string_view result, PackedEmitter& out);

  Fields input_;
  Fields results_;
  Accumulators functions_;
  SortedPartitions& sorted_;
  std::map<Slot, Accumulator> totals_;         // by partition
  std::map<Slot, std::vector<Slot>> changed_;  // the partitions of totals_ that this step has changed, with their inserted rows
  std::set<Slot> starting_;                    // partitions that get an accumulator at the end of this step
  std::set<Slot> loaded_;                      // in this step
  PackedRows packed_;
};

}  // namespace weir::rows
