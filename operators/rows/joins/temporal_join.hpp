// The event-time temporal join: joins each left row with the version that its key had at the row's time. The right side supplies the
// versions. A row is valid from its time on, and a retraction means that the key has no version from its time on. If two versions have the
// same time, the later arrival wins.
//
// Rows of both sides wait for the watermark and are then processed in time order, so only the version that is valid at the watermark must
// be indexed by key. A late left row is joined with that version if the version is not newer than the row. A deletion erases its key when
// the watermark passes it, so a late version of that key counts as its first.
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
  std::array<std::uint32_t, 2> times;         // the time column of each side
  std::optional<Duration> time_to_live = {};  // for a key's version, measured from its arrival or its last use
  bool remembers_versions = false;            // see joined_versions.hpp
};

OperatorFactory temporal_join(TemporalJoinSpec spec);

}  // namespace weir::rows
