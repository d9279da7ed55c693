// A filter in front of a join of a stream with its own MAX or MIN per tumbling window. A row whose value is below the running maximum of
// the only window that it can match will never find a match, and is dropped here. The join then stores only a handful of rows per window.
//
// The running extremes only save work, so they are not checkpointed. Late rows pass through and are ignored, as in the aggregate.
#pragma once

#include <cstdint>

#include <weir/dataflow/operator.hpp>

namespace weir::rows {

struct ExtremeFilterSpec {
  enum class Extreme : std::uint8_t { Greatest, Least };
  Extreme extreme = Extreme::Greatest;
  std::uint32_t value = 0;  // a column of Int32 or Int64
  std::uint32_t time = 0;   // the time column of the windows, in milliseconds
  std::int64_t size_ms = 0;
  std::int64_t offset_ms = 0;
  // A row can match the windows whose end lies within these offsets from its time, inclusive.
  std::int64_t first_end_ms = 0;
  std::int64_t last_end_ms = 0;
};

/// The output has the type of the input, which must be append-only.
OperatorFactory extreme_filter(ExtremeFilterSpec spec);

}  // namespace weir::rows
