// A savepoint does not name its job, and the offsets of another job would skip or repeat rows. This compares its contents with the plan.
#pragma once

#include <weir/sql/flink_savepoint.hpp>
#include <weir/sql/script_version.hpp>
#include <weir/sql/takeover_consents.hpp>

namespace weir::sql {

/// `partitions` are those that the job reads. A topic or a sink that only the savepoint has needs a consent. Differences that Flink's
/// planner or connectors can cause are returned as warnings.
std::vector<std::string> match_savepoint(const FlinkSavepoint& savepoint, const ScriptVersion& job, const LogOffsets& partitions,
                                         TakeoverConsents& consents);

}  // namespace weir::sql
