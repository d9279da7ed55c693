// The connectors of this module.
#pragma once

#include <weir/tables/table_connector.hpp>

namespace weir::rows {

TableConnectorPtr jdbc_connector();
TableConnectorPtr postgres_cdc_connector();

}  // namespace weir::rows
