// The reading side of the connectors delta and iceberg. The functions correspond to those of TableConnector.
#pragma once

#include <weir/lake/table_schema.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::rows {

SourceProperties lake_source_properties(LakeFormat format, const TableSpec& table);
std::shared_ptr<const TableStatistics> lake_statistics(LakeFormat format, const TableSpec& table);
GraphNode lake_source(LakeFormat format, const TableSpec& table, const ReadPlan& plan);

}  // namespace weir::rows
