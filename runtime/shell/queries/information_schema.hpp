// The standard information_schema views, which list the materialized views and use PostgreSQL's type names.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <weir/sql/postgres_context.hpp>
#include <weir/sql/view_tables.hpp>

namespace weir::shell {

inline constexpr const char* kCatalogName = "weir";
inline constexpr const char* kPublicSchema = "public";

using ListedView = sql::PostgresRelation;

/// `schemata`, `tables`, `views` and `columns`.
std::vector<sql::QueriedView> information_schema(const std::vector<ListedView>& views);

}  // namespace weir::shell
