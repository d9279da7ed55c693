// The parts of the connectors jdbc and postgres-cdc, which jdbc_table.cpp puts together. The functions throw TableError.
#pragma once

#include <weir/postgres_tables/postgres_address.hpp>
#include <weir/tables/picked_columns.hpp>

namespace weir::rows {

/// The columns with the names that the server has for them.
Fields server_fields_of(const TableSpec& table, const ColumnList& columns);

/// Reads a table once: with one query, or one for each range of 'scan.partition.*'. Each query is a split.
GraphNode jdbc_scan(const TableSpec& table, const ReadPlan& plan);

LookupFactory pgvector_search(const TableSpec& table, const PostgresAddress& address, const LookupPlan& plan);

TableConnectorPtr postgres_cdc_connector();

}  // namespace weir::rows
