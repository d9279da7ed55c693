// Keeps the rows of mysql-cdc tables, retracts them when their table is emptied, and repeats the server's cascades on them.
#pragma once

#include <weir/mysql/row_keeper.hpp>

namespace weir::rows {

/// Declares the state. Borrows both arguments.
std::unique_ptr<mysql::cdc::RowKeeper> make_cdc_keeper(const std::vector<mysql::cdc::Scan>& scans, OperatorState& state);

}  // namespace weir::rows
