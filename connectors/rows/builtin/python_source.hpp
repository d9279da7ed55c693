// A source that is written in Python. Each of its partitions is a split, whose offset counts rows. The position that the user's code
// understands is opaque to the engine, and is stored next to the offset.
#pragma once

#include <weir/rows/python_channel.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::rows {

GraphNode python_source_node(PythonCode code, const TableSpec& table, const ReadPlan& plan);

}  // namespace weir::rows
