// WATERMARK FOR: gives rows the event times of a column, and makes the watermark the greatest value that an expression has had, by split
// as watermark_maker.hpp says. Rows are late as if a watermark followed each of them, however the input is cut into batches.
//
// Times count in milliseconds, a TIMESTAMP as if it were in UTC. A row without a time fails the job; a watermark that is NULL is ignored.
#pragma once

#include <optional>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/expression.hpp>

namespace weir::rows {

struct RowEventTimeSpec {
  Expression time;       // a column, or any expression, of TIMESTAMP or TIMESTAMP_LTZ
  Expression watermark;  // the same, over the same columns
  std::optional<Duration> idle_after = {};
  std::optional<Duration> max_drift = {};
};

/// Its output has the type of its input. Give its GraphNode the source's parallelism and Times::Given.
OperatorFactory row_event_time(RowEventTimeSpec spec);

}  // namespace weir::rows
