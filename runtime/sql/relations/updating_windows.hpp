// Windows over updating input. A Top-N, a GROUP BY or an upsert table may emit or retract rows whose windows have closed in the meantime.
// Whether such a row is late should depend only on the order of the input, not on batch boundaries or on the relative speed of tasks.
#pragma once

#include <cstdint>
#include <set>

#include <weir/sql/relation.hpp>

namespace weir::sql {

/// For windows over updating input or over a former time attribute, returns a duration that divides every window bound. The source must
/// emit a watermark at each multiple of it. Returns 0 for any other relation.
std::int64_t watermark_grid_of(const Relation& relation);

/// Returns all relations below an event-time window over bounded, updating input. They must run in a single task. With several tasks, the
/// progress of the slowest one decides whether a retraction arrives before its window closes, and when files are read at full speed that
/// task may be far behind.
std::set<const Relation*> single_task_relations(const Relations& roots);

}  // namespace weir::sql
