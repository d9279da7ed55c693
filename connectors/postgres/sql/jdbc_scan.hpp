// Reads a table of PostgreSQL once: one query, or one for each range of 'scan.partition.*'. Each is a split.
#pragma once

#include <weir/postgres_tables/postgres_address.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::rows {

/// With the names that the server has for them.
Fields server_fields_of(const TableSpec& table, const ColumnList& columns);

/// Throws TableError.
GraphNode jdbc_scan(const TableSpec& table, const ReadPlan& plan);

}  // namespace weir::rows
