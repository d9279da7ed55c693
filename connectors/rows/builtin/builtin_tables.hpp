// The connectors that every program has.
#pragma once

#include <weir/tables/table_connector.hpp>

namespace weir::rows {

TableConnectorPtr filesystem_connector();
TableConnectorPtr datagen_connector();
TableConnectorPtr nexmark_connector();
TableConnectorPtr socket_connector();
TableConnectorPtr print_connector();
TableConnectorPtr blackhole_connector();

}  // namespace weir::rows
