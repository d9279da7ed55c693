// Local pre-aggregation, the first phase of a two-phase aggregate. All rows of a hot key go to one task, which then limits the throughput.
// Before the shuffle, this operator combines the rows of a batch that share a group and a slice into one row: the first of them, plus an
// ARRAY of BIGINT column with the head and the cells of their aggregate. It has no state, so rows stay on their side of each watermark and
// lateness is unaffected.
//
// Where this does not pay off, with one task or with few rows per group, rows pass through with an empty array, which marks them as
// ordinary rows. RowAdder reads both forms.
#pragma once

#include <optional>

#include <weir/rows/group_aggregate.hpp>
#include <weir/rows/windows.hpp>

namespace weir::rows {

/// Returns true if pre-aggregation cannot change the result: the input is append-only, and all calls use only cells and are
/// order-independent.
bool can_merge_batches(const AggregateSpec& spec);

/// Returns the input's columns followed by the array.
RowTypePtr merged_row_type(const RowType& input);

/// `spec.output` must be merged_row_type(). The windows, if any, must consist of slices.
OperatorFactory batch_merge(AggregateSpec spec, std::optional<Windows> windows);

}  // namespace weir::rows
