// The trial of --rows-to, which keeps the rows of each sink in files.
#pragma once

#include <weir/tables/table_connector.hpp>

namespace weir::rows {

/// Each table gets a folder of its name below `directory`. The format is json, or debezium-json for updating results.
Trial trial_into_files(std::string directory);

}  // namespace weir::rows
