// Joins in which time says when a row can have no further partner: interval joins and window joins. Both sides append, and so does the
// result. A pair is emitted as soon as both rows are there; a row without a partner, when its time has passed.
//
// State: each row until then.
#pragma once

#include <array>
#include <cstdint>
#include <optional>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/join_spec.hpp>

namespace weir::rows {

/// A right row is from `lower_ms` to `upper_ms` later than its left partner, both included. A late row is joined with the rows that are
/// still kept. The watermark is held back by as long as rows wait, so that the times of both sides stay usable.
struct IntervalJoinSpec {
  JoinSpec join;                                      // one that makes pairs
  std::optional<std::array<std::uint32_t, 2>> times;  // each side's column; empty: when rows arrive, by the clock
  std::int64_t lower_ms = 0;
  std::int64_t upper_ms = 0;

  /// How long after its own time a row of a side may get a partner.
  std::int64_t wait_ms(std::uint32_t side) const { return side == kLeftSide ? upper_ms : -lower_ms; }
};
OperatorFactory interval_join(IntervalJoinSpec spec);

/// The end of a row's window is a part of its key. A row whose window the watermark has closed is late, and dropped.
struct WindowJoinSpec {
  JoinSpec join;
  std::array<std::uint32_t, 2> ends;  // each side's column
  TimeZone zone = {};                 // of the ends
};
OperatorFactory window_join(WindowJoinSpec spec);

}  // namespace weir::rows
