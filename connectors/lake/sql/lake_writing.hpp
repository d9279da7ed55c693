// Translates the options of a delta or iceberg table into its sink. The functions contact no server, and throw TableError.
#pragma once

#include <weir/lake/sink_options.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::rows {

/// The options that are properties of the table.
lake::Properties lake_table_properties(const TableOptions& options);

SinkProperties lake_sink_properties(LakeFormat format, const TableSpec& table);
GraphNode lake_sink(LakeFormat format, const TableSpec& table, const WritePlan& plan);

}  // namespace weir::rows
