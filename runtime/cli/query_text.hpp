// The answer to a query, for people.
#pragma once

#include <weir/node/query_types.hpp>

namespace weir::cli {

/// The rows as a table on standard output, and notices on standard error.
void print_result(const api::QueryResult& result);

}  // namespace weir::cli
