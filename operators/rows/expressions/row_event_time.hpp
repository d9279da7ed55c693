// WATERMARK FOR: gives rows the event times of a column, and makes watermarks of an expression, by split as watermark_maker.hpp says.
//
// As in Flink the watermark moves in steps: to the value that a row has, right behind that row, if that is more than `step` ahead. So which
// rows are late does not depend on how the input is cut into batches. A split of unbounded input that has been silent for `step` on the
// clock catches up with its greatest value. That would let pauses decide which rows are late, so with per-split lateness such a split's
// watermark follows every row instead. It stops a millisecond short of the row's own time, since more rows of that time may follow.
//
// Times count in milliseconds, a TIMESTAMP as if it were in UTC. A row without a time fails the job; a watermark that is NULL is ignored.
#pragma once

#include <optional>

#include <weir/dataflow/operator.hpp>
#include <weir/operators/watermark_maker.hpp>
#include <weir/rows/expression.hpp>

namespace weir::rows {

struct RowEventTimeSpec {
  Expression time;       // a column, or any expression, of TIMESTAMP or TIMESTAMP_LTZ
  Expression watermark;  // the same, over the same columns
  Duration step{0};
  std::optional<Duration> idle_after = {};
  std::optional<Duration> max_drift = {};
  /// The watermark is sent before each late row and behind each batch. Unless this is 0, it is also sent before the next row whenever it has
  /// reached the last millisecond before a multiple of this: for operators further on that send rows with older times than their input's.
  Duration grid{0};
  bool bounded = false;  // every split ends without waiting for a writer
  Lateness lateness = Lateness::Automatic;
  std::optional<Duration> max_future = {};
};

/// Its output has the type of its input. Give its GraphNode the source's parallelism and Times::Given.
OperatorFactory row_event_time(RowEventTimeSpec spec);

}  // namespace weir::rows
