// Where a table of PostgreSQL is, from the options of Flink's connectors. The functions throw TableError.
#pragma once

#include <string>

#include <weir/postgres/connection.hpp>
#include <weir/tables/table_options.hpp>

namespace weir::rows {

struct PostgresAddress {
  postgres::Server server;
  std::string table;  // "name" or "schema.name", as the server spells them; empty if 'table-name' is a query
  std::string from;   // what follows FROM
};

/// By 'url', 'username', 'password' and 'table-name'.
PostgresAddress jdbc_address(const TableOptions& options);
/// By 'hostname', 'port', 'database-name', 'schema-name', 'table-name', 'username' and 'password'.
PostgresAddress cdc_address(const TableOptions& options);

/// Flink does not quote names in its statements, so the server folds them to lowercase unless they contain their own quotes.
std::string server_name_of(std::string_view written);

}  // namespace weir::rows
