// Estimates the rows of a table of local text files from their sizes, and from the length of the lines at the start of a few of them.
#pragma once

#include <memory>

#include <weir/tables/table_connector.hpp>

namespace weir::rows {

/// Returns null if the table has no regular file, as before an earlier job has written it. It never opens a pipe or a device.
std::shared_ptr<const TableStatistics> statistics_of_text_files(const TableSpec& table);

}  // namespace weir::rows
