// GROUP BY with a window: one row for each key and window that has rows, sent when the window closes. The output has the key's columns,
// one for each call, and then window_start, window_end and window_time, of which Given windows lack the start.
//
// A row behind the watermark counts in those of its windows that are still open. If there is none it is dropped, and counted as late. The
// end of the input closes all windows, also those by processing time.
#pragma once

#include <weir/rows/group_aggregate.hpp>
#include <weir/rows/windows.hpp>

namespace weir::rows {

struct WindowAggregateSpec {
  AggregateSpec aggregate;
  Windows windows = {};
  bool newest_slice_first = false;  // the order in which HOP merges, which shows in LISTAGG and in the rounding of doubles
  /// The only call is ARRAY_AGG of a ROW, and the output has a row for each element: its fields, then the window's three columns.
  bool spreads_rows = false;
};

/// TUMBLE, HOP, CUMULATE and Given windows. State: a group for each key and slice, until the slice's last window closes.
OperatorFactory slice_aggregate(WindowAggregateSpec spec);

/// State: a group for each open session.
OperatorFactory session_aggregate(WindowAggregateSpec spec);

}  // namespace weir::rows
