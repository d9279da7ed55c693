// For a target database, which holds tables and keeps dead letters itself. The task only passes the commands on, and stages the retries.
#pragma once

#include <weir/connectors/table_keeper.hpp>

namespace weir::databases {

std::unique_ptr<TableKeeper> make_database_keeper(const TableKeeper::Parts& parts);

}  // namespace weir::databases
