// Joins in which time bounds how long a row can find matches: interval joins and window joins. Both sides and the result are append-only. A
// pair is emitted as soon as both rows have arrived, and an unmatched row when its time has passed.
//
// State: each row until its time has passed.
#pragma once

#include <array>
#include <cstdint>
#include <optional>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/join_spec.hpp>

namespace weir::rows {

/// A right row matches if it is from `lower_ms` to `upper_ms` later than the left row, inclusive. A late row is joined with the rows that
/// are still stored. The output watermark is delayed by as long as rows wait, so that the time attributes of both sides stay valid.
struct IntervalJoinSpec {
  JoinSpec join;                                      // an inner or outer join
  std::optional<std::array<std::uint32_t, 2>> times;  // the time column of each side; empty for processing time
  std::int64_t lower_ms = 0;
  std::int64_t upper_ms = 0;

  /// Returns how long after its own time a row of a side can still find a match.
  std::int64_t wait_ms(std::uint32_t side) const { return side == kLeftSide ? upper_ms : -lower_ms; }
};
OperatorFactory interval_join(IntervalJoinSpec spec);

/// The end of a row's window is part of its key. A row whose window the watermark has closed is late, and is dropped.
struct WindowJoinSpec {
  JoinSpec join;
  std::array<std::uint32_t, 2> ends;  // the window_end column of each side
  TimeZone zone = {};                 // the time zone of the window ends
};
OperatorFactory window_join(WindowJoinSpec spec);

}  // namespace weir::rows
