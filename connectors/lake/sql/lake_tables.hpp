// The connectors delta and iceberg, which append to a table. Their options are those of the two projects' connectors for Flink.
#pragma once

#include <weir/lake/table_log.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::rows {

TableConnectorPtr lake_connector(LakeFormat format);

}  // namespace weir::rows
