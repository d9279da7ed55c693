// PostgreSQL as one side of a mirror's verification.
#pragma once

#include <weir/connectors/database_reader.hpp>
#include <weir/postgres/connection.hpp>

namespace weir::postgres {

/// Works through a pooler in transaction mode. In a source, `publication` determines the rows that are captured. The signal must outlive
/// the result.
std::unique_ptr<databases::DatabaseReader> make_checksum_reader(const Server& server, const StopSignal& stop, std::string publication = {});

}  // namespace weir::postgres
