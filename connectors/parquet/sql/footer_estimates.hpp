// Estimates the size of a table of local Parquet files, and the values of its columns, from a sample of their footers.
#pragma once

#include <memory>

#include <weir/tables/table_connector.hpp>

namespace weir::rows {

/// Returns null if a file cannot be read as the table declares.
std::shared_ptr<const TableStatistics> estimate_from_footers(const TableSpec& table);

}  // namespace weir::rows
