// The answer to a query, for people.
#pragma once

#include <string>

#include <weir/node/query_types.hpp>

namespace weir::cli {

std::string table_text(const api::QueryResult& result);

}  // namespace weir::cli
