// Joins each left row with the version that its key had at the row's time. The right side gives versions: a row holds from its time on,
// and one that is taken back says that the key has none from its time on. Of two for one time the later to arrive counts.
//
// Rows of both sides wait for the watermark and are then taken in order of time, so only the version that holds at the watermark needs to
// be found by key. A late left row is joined with that version if it is old enough. A deletion erases its key when the watermark
// passes it, so a late version of that key counts as its first.
//
// State: the rows that are ahead of the watermark, and a version per key that is not deleted.
//
//   waiting left row, waiting version := sign: 1 byte, row
//   version at the watermark          := time: int64, sign: 1 byte, row
#pragma once

#include <array>
#include <cstdint>
#include <optional>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/join_spec.hpp>

namespace weir::rows {

struct TemporalJoinSpec {
  JoinSpec join;                              // Inner or Left
  std::array<std::uint32_t, 2> times;         // each side's column
  std::optional<Duration> time_to_live = {};  // of a key's version, since it came or was last joined
  bool remembers_versions = false;            // see joined_versions.hpp
};

OperatorFactory temporal_join(TemporalJoinSpec spec);

}  // namespace weir::rows
