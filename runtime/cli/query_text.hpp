// Human-readable output of a query result.
#pragma once

#include <weir/node/query_types.hpp>

namespace weir::cli {

/// Prints the rows as a table to standard output, and the notices to standard error.
void print_result(const api::QueryResult& result);

}  // namespace weir::cli
