// Lookups in a table of PostgreSQL: a thread asks for all keys that are waiting in one query, and keeps the answers if a cache is wanted.
#pragma once

#include <weir/postgres_tables/postgres_address.hpp>
#include <weir/tables/picked_columns.hpp>

namespace weir::rows {

struct JdbcLookup {
  PostgresAddress address;
  Fields key;  // these two have the server's names
  Fields columns;
  PickedColumns picked;
};

/// By the options 'lookup.*', for which it throws TableError.
LookupFactory jdbc_lookup(JdbcLookup lookup, const TableOptions& options);

}  // namespace weir::rows
