// Joins two streams of rows without regard to time: its results, with those taken back, are at each moment the join of all rows so far.
// Either side may change. A row that loses its last partner, or gets its first, corrects the results of an outer, semi or anti join.
//
// State: the rows of both sides, unless they can have no partner any more. Of the right side of a join that makes no pairs, each different
// row once, so that a hot key costs no more than its results.
#pragma once

#include <array>
#include <optional>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/join_spec.hpp>

namespace weir::rows {

/// When the rows of a side may go.
struct Retention {
  /// A row has no further partner once the watermark is at its time in `column` plus `offset_ms`.
  struct Until {
    std::uint32_t column = 0;
    std::int64_t offset_ms = 0;
  };

  /// By the clock, whether or not partners may still come. Results are not taken back when a row goes.
  std::optional<Duration> time_to_live = {};
  /// These two are for joins of which both sides append. The first gives way to a time to live.
  std::optional<Until> until = {};
  bool other_key_is_unique = false;  // a row that finds its key there is not kept
};

struct RegularJoinSpec {
  JoinSpec join;
  std::array<Retention, 2> retention = {};
  /// Batch mode: the results of rows without a partner are withheld until event time ends. Inputs that only add rows then give an output
  /// that only adds rows.
  bool at_end = false;
};

OperatorFactory regular_join(RegularJoinSpec spec);

}  // namespace weir::rows
