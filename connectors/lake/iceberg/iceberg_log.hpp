// Commits to an Iceberg table of format version 1, 2 or 3, in any catalog. README.md has the design.
#pragma once

#include <weir/lake/lake_address.hpp>
#include <weir/lake/table_log.hpp>

namespace weir::lake {

/// Sends nothing yet. The signal must outlive the log.
std::unique_ptr<TableLog> iceberg_log(const LakeAddress& address, const StopSignal& stop, DeclaredProperties declared = {});

class IcebergTableHandle;
/// For tables that share the connection to their catalog. `name` is for messages.
std::unique_ptr<TableLog> iceberg_log(std::string name, std::unique_ptr<IcebergTableHandle> handle, DeclaredProperties declared = {});

/// Adds the defaults of a table that Weir creates: its format version, and enough retries for other engines to commit beside a job.
Properties with_iceberg_defaults(Properties given);

}  // namespace weir::lake
