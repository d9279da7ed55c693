// Reads a join's condition as the overlap of two intervals: one that is computed from a stored row, and one from a probe.
//
//   condition                     stored a, probe b         stored b, probe a
//   a.x BETWEEN b.low AND b.high  [x, x] and [low, high]    [low, high] and [x, x]
//   a.x > b.average               [x, x] and (average, )    [average, average] and (, x)
//   a.x = b.home OR a.x = b.work  one pair of points for each alternative
//   a.k = b.k AND a.x < b.x       as without the equality, but within a part of the integers that k selects
//
// Every matching pair overlaps in some alternative. The reverse need not hold, so the join still tests its candidates.
#pragma once

#include <optional>

#include <weir/rows/join_spec.hpp>
#include <weir/rows/range_ends.hpp>

namespace weir::rows {

struct JoinRanges {
  struct Alternative {
    RangeEnds stored;
    RangeEnds probe;
  };
  /// Empty if the condition has no such form.
  std::vector<Alternative> alternatives = {};
  /// Set if there is one alternative, in which stored rows are points: the probe's columns that the rest of the condition reads.
  std::optional<ColumnList> other_probe_columns = {};

  static JoinRanges of(const JoinSpec& spec, std::uint32_t stored_side);
};

}  // namespace weir::rows
