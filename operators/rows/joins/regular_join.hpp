// The regular join, a symmetric hash join without time bounds. At every moment its output, net of retractions, is the join of all rows so
// far. Either side may be updating. When a row gains its first match or loses its last one, the results of an outer, semi or anti join are
// corrected.
//
// State: the rows of both sides, except those that can no longer match. A semi, anti or mark join stores each distinct right row once, so
// that a hot key costs no more than its results.
#pragma once

#include <array>
#include <optional>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/join_spec.hpp>

namespace weir::rows {

/// When the rows of a side can be removed from the state.
struct Retention {
  /// A row can have no further match once the watermark reaches its time in `column` plus `offset_ms`.
  struct Until {
    std::uint32_t column = 0;
    std::int64_t offset_ms = 0;
  };

  /// In processing time, regardless of whether matches may still arrive. Results are not retracted when a row expires.
  std::optional<Duration> time_to_live = {};
  /// These two apply only if both sides are append-only. A TTL overrides the first.
  std::optional<Until> until = {};
  bool other_key_is_unique = false;  // a row that finds its key on the other side is not stored
};

struct RegularJoinSpec {
  JoinSpec join;
  std::array<Retention, 2> retention = {};
  /// Batch mode: the results of unmatched rows are withheld until event time ends. Inputs without retractions then give an output without
  /// retractions.
  bool at_end = false;
};

OperatorFactory regular_join(RegularJoinSpec spec);

}  // namespace weir::rows
