// Translates the read options of the connectors delta and iceberg, which are those of the two projects' connectors for Flink.
#pragma once

#include <weir/lake/read_options.hpp>
#include <weir/tables/table_options.hpp>

namespace weir::rows {

/// Throws TableError for options that contradict each other.
lake::ReadOptions lake_read_options(LakeFormat format, const TableOptions& options);

}  // namespace weir::rows
