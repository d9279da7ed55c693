// Stands before a join of a stream with the MAX or MIN that the same stream has in each tumbling window. A row that is below the greatest
// value so far of the only window it can match has no partner, and is dropped here: a handful of rows a window are left to keep.
//
// What it remembers only saves work, so no checkpoint has it. Late rows pass, and count for nothing, as in the aggregate.
#pragma once

#include <cstdint>

#include <weir/dataflow/operator.hpp>

namespace weir::rows {

struct ExtremeFilterSpec {
  enum class Extreme : std::uint8_t { Greatest, Least };
  Extreme extreme = Extreme::Greatest;
  std::uint32_t value = 0;  // a column of Int32 or Int64
  std::uint32_t time = 0;   // the column that the windows go by, in milliseconds
  std::int64_t size_ms = 0;
  std::int64_t offset_ms = 0;
  // A row can match the windows that end from so long up to so long after its time, both included.
  std::int64_t first_end_ms = 0;
  std::int64_t last_end_ms = 0;
};

/// Its output has the type of its input, which appends.
OperatorFactory extreme_filter(ExtremeFilterSpec spec);

}  // namespace weir::rows
