// GROUP BY with a window: one row for each key and non-empty window, emitted when the window closes. The output has the key columns, one
// column per call, and then window_start, window_end and window_time. For Given windows, window_start is omitted.
//
// A row behind the watermark is added to those of its windows that are still open. If there is none, it is dropped and counted as late. The
// end of the input closes all windows, including processing-time windows.
#pragma once

#include <weir/rows/group_aggregate.hpp>
#include <weir/rows/windows.hpp>

namespace weir::rows {

struct WindowAggregateSpec {
  AggregateSpec aggregate;
  Windows windows = {};
  bool newest_slice_first = false;  // the order in which HOP merges slices, which affects LISTAGG and floating-point rounding
  /// For the SESSION table function: the only call is ARRAY_AGG of a ROW, and the output has one row per element, with its fields and then
  /// the three window columns.
  bool spreads_rows = false;
};

/// TUMBLE, HOP, CUMULATE and Given windows. State: a group for each key and slice, until the slice's last window closes.
OperatorFactory slice_aggregate(WindowAggregateSpec spec);

/// State: a group for each open session.
OperatorFactory session_aggregate(WindowAggregateSpec spec);

}  // namespace weir::rows
