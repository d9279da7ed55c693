// Positions within one sorted partition: the frame of a row, and the rows whose results a change can reach. Borrows all. The `number` of a
// row's head must be its measure_of().
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include <weir/rows/over_operators.hpp>
#include <weir/rows/sorted_partitions.hpp>

namespace weir::rows {

/// Positions from `first` up to `end`.
struct Positions {
  std::size_t first = 0;
  std::size_t end = 0;
};

/// A number that ascends in the order of a column of numbers. For Int32 and Int64 it keeps distances. NULL is the least or the greatest.
std::int64_t measure_of(const Vector& column, std::size_t row, const SortColumn& order);

class OverFrames {
 public:
  OverFrames(const SortedPartitions& sorted, Slot partition, const OverFrame& frame)
      : sorted_(sorted), partition_(partition), rows_(sorted.rows(partition)), frame_(frame) {}

  /// Both ends ascend with the position. The end of an empty frame may lie before its first.
  Positions frame_of(std::size_t position, Slot row) const;
  /// The rows that are equal to this one in the order. It need not be there any more.
  Positions peers_of(std::size_t position, Slot row) const;
  /// The rows for which a call may give something else since this row has come or was taken.
  Positions reach_of(Slot row, const std::vector<OverCall>& calls) const;
  /// Behind the last row whose ROW_NUMBER, RANK or DENSE_RANK is `last` or less.
  std::size_t end_of_rank(OverCall::Kind kind, std::size_t last) const;
  /// Within the partition.
  std::size_t moved(std::size_t position, std::int64_t distance) const;

 private:
  std::size_t first_within(std::size_t position, Slot row, std::int64_t distance) const;
  std::size_t end_within(std::size_t position, Slot row, std::int64_t distance) const;
  double real_distance(Slot from, Slot to) const;
  bool is_measured(Slot row, std::int64_t distance) const;

  const SortedPartitions& sorted_;
  Slot partition_;
  const SlotSequence& rows_;
  const OverFrame& frame_;
};

}  // namespace weir::rows
