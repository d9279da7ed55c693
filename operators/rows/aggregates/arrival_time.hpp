// Turns processing time into event time, for windows over updating input: a retraction can then carry the time of its row.
#pragma once

#include <weir/dataflow/operator.hpp>
#include <weir/rows/row_batch.hpp>

namespace weir::rows {

/// Appends the current time to each row as a TIMESTAMP_LTZ(3), and replaces the watermark by one that follows the clock.
/// That time never decreases, even across a restore.
OperatorFactory arrival_time(RowTypePtr output);

}  // namespace weir::rows
