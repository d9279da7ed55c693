// The source of a backfill that follows no live source: a new table, or a new snapshot. It is ready when it has once read all that there
// is, and its position continues after the switch.
#pragma once

#include <weir/rows/source_replay.hpp>

namespace weir::rows {

OperatorFactory first_reading(OperatorFactory source, ReplaySpec spec);

}  // namespace weir::rows
