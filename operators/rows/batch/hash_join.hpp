// The join of two bounded, append-only inputs. It stores the build side, and once that has ended it joins the rows of the probe side without
// storing them. If the build side does not fit in memory, both sides are hash-partitioned on disk and joined a partition at a time (the
// Grace hash join).
//
// State: the build side, and the probe rows that arrived before they could be joined.
#pragma once

#include <memory>
#include <vector>

#include <weir/rows/join_spec.hpp>
#include <weir/rows/runtime_filter.hpp>

namespace weir::rows {

struct HashJoinSpec {
  /// A semi, anti or mark join with a residual condition tests all pairs with equal keys, so its right side should have few rows per key.
  JoinSpec join;
  std::uint32_t build_side = kRightSide;
  /// Backpressure holds the probe side until the build side has ended. That would deadlock if the build side waited for the probe side's
  /// sources, so such a join stores the early probe rows instead.
  bool holds_probe_side = false;
  std::vector<ColumnFilter> filters = {};  // each gets the values of a column of the build side
};

OperatorFactory hash_join_operator(HashJoinSpec spec);

}  // namespace weir::rows
