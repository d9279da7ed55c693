// The log does not list the rows of a partition that is dropped or detached. If the partition's bounds describe them, a target can delete
// them itself, and the table need not be copied again.
#pragma once

#include <weir/connectors/partition_rows.hpp>
#include <weir/postgres/capture_progress.hpp>
#include <weir/postgres/source_catalog.hpp>

namespace weir::postgres {

/// Returns the rows of the partitions that the table has lost, if it has no rows within their bounds now. Returns nothing unless the table
/// is partitioned by a range or a list of one integer, date or timestamp column.
std::optional<std::vector<databases::PartitionRows>> rows_of_lost_partitions(Connection& server, const CaptureProgress& before,
                                                                             const SourceTable& now);

}  // namespace weir::postgres
