// A sink that is written in Python, with an optional two-phase commit. The transaction that a task prepares for a checkpoint is opaque to
// the engine, and stays in state until it is committed. After a restore, task t commits those of each earlier task e with
// e % parallelism == t, and may then abort all others of these tasks.
#pragma once

#include <weir/rows/python_channel.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::rows {

GraphNode python_sink_node(PythonCode code, const WritePlan& plan);

}  // namespace weir::rows
