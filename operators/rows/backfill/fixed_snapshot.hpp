// Finds the keys that a query over a captured table has written to a sink, although no state holds them and the log cannot be replayed.
// A second reader takes a snapshot for a copy of the query, and stops at its end. Once the job's own source has passed that log offset,
// every key in the sink is either a result of the snapshot or was written during the backfill. No checkpoint is ready before that.
#pragma once

#include <weir/rows/source_replay.hpp>

namespace weir::rows {

/// Both make a ReadSplits, whose first task reads the same change log.
struct SnapshotSources {
  OperatorFactory live;
  OperatorFactory snapshot;
};

/// A paused live source never passes the snapshot. That fails the backfill if the spec needs all input, and otherwise counts as ready.
SnapshotSources with_fixed_snapshot(SnapshotSources sources, const ReplaySpec& spec);

}  // namespace weir::rows
