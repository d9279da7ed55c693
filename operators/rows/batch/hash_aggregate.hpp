// GROUP BY of bounded, append-only input. It emits each group once, when the input has ended. If the groups do not fit in memory, they and
// all later rows are hash-partitioned on disk, and aggregated a partition at a time. Every call still sees the rows of a group in their
// order of arrival.
//
// State: the groups in memory that have not been emitted, and the spilled rows.
#pragma once

#include <cstdint>

#include <weir/rows/group_aggregate.hpp>

namespace weir::rows {

struct HashAggregateSpec {
  enum class Output : std::uint8_t {
    Results,  // the keys, then one column per call
    Partial,  // a partial row; see hash_groups.hpp
    Both,     // a partial row, then one column per call
  };

  AggregateSpec aggregate;  // as HashGroups requires
  Output output = Output::Results;
  bool has_row_for_no_rows = false;  // only without a key
};

OperatorFactory hash_aggregate(HashAggregateSpec spec);

/// Local pre-aggregation before a shuffle: turns a batch into one partial row per group. It has no state. With one task, or with few rows per
/// group, it passes the rows on as they are. Requires can_merge_partial_rows().
OperatorFactory partial_aggregate(AggregateSpec spec);

}  // namespace weir::rows
