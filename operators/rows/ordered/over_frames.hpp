// Computes positions within one sorted partition: the frame of a row, and the rows whose results a change can affect. All arguments are
// borrowed. The `number` of a row's head must be its measure_of().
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

/// Maps a numeric sort column to an integer that ascends in the sort order. For Int32 and Int64 it preserves distances. NULL maps to the
/// minimum or the maximum.
std::int64_t measure_of(const Vector& column, std::size_t row, const SortColumn& order);

class OverFrames {
 public:
  OverFrames(const SortedPartitions& sorted, Slot partition, const OverFrame& frame)
      : sorted_(sorted), partition_(partition), rows_(sorted.rows(partition)), frame_(frame) {}

  /// Both ends increase with the position. For an empty frame, the end may be before the first.
  Positions frame_of(std::size_t position, Slot row) const;
  /// Returns the peers of a row: the rows that are equal to it in the sort order. The row itself may have been removed.
  Positions peers_of(std::size_t position, Slot row) const;
  /// Returns the rows whose results may have changed because this row was inserted or removed.
  Positions affected_by(Slot row, const std::vector<OverCall>& calls) const;
  /// Returns the position after the last row whose ROW_NUMBER, RANK or DENSE_RANK is at most `last`.
  std::size_t end_of_rank(OverCall::Kind kind, std::size_t last) const;
  /// Returns position + distance, clamped to the partition.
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
