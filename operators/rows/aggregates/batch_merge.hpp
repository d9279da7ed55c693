// All rows of a hot key go to one task, which then sets the pace. Before the exchange this operator makes one row of a batch's rows of one
// group and slice: their first, with the head and cells of them all in a further column, an ARRAY of BIGINT. It keeps nothing, so rows
// stay on their side of each watermark and are as late as without it.
//
// Where that does not pay, with one task or with few rows to a group, rows pass with an empty array, which says that they stand for
// themselves. RowAdder reads both.
#pragma once

#include <optional>

#include <weir/rows/group_aggregate.hpp>
#include <weir/rows/windows.hpp>

namespace weir::rows {

/// Whether merging changes no result: the rows only append, and the calls need only cells and do not depend on order.
bool can_merge_batches(const AggregateSpec& spec);

/// The input's columns, and the array.
RowTypePtr merged_row_type(const RowType& input);

/// The spec's output is merged_row_type(). The windows, if there are any, have slices.
OperatorFactory batch_merge(AggregateSpec spec, std::optional<Windows> windows);

}  // namespace weir::rows
