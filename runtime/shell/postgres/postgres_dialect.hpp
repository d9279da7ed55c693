// Answers the catalog queries that PostgreSQL clients (psql, JDBC, Grafana) send on their own. These query pg_catalog in a dialect that
// Weir does not support, so they are recognized by characteristic substrings and replaced by queries on information_schema.
#pragma once

#include <string>

#include <weir/shell/postgres_settings.hpp>

namespace weir::shell {

/// The server version that Weir reports. Clients choose their catalog queries by it.
inline constexpr const char* kPostgresVersion = "15.0";

/// Translates a query to Weir's SQL: a known catalog query is replaced, and any other has its PostgreSQL syntax rewritten. Throws Failure
/// for an unknown query on pg_catalog.
std::string in_weir_sql(const std::string& query, const SessionSettings& settings);

}  // namespace weir::shell
