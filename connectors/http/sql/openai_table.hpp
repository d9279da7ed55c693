// The connector openai, which serves the models of that provider. It is a lookup table whose key is its first column, the input text.
#pragma once

#include <weir/tables/table_connector.hpp>

namespace weir::rows {

TableConnectorPtr openai_connector();

}  // namespace weir::rows
