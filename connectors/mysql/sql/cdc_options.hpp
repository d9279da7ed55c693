// Translates the options of Flink CDC. The functions throw TableError.
#pragma once

#include <weir/mysql/capture_options.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::rows {

MySqlServer cdc_server(const TableOptions& options);
/// Applies the options for TLS and timeouts.
MySqlServer with_cdc_properties(MySqlServer server, const TableOptions& options);
MySqlStart cdc_start(const TableOptions& options);
mysql::cdc::NamePattern cdc_pattern(const TableOptions& options, std::string_view key);
std::size_t cdc_chunk_rows(const TableOptions& options);
bool cdc_may_lock_tables(const TableOptions& options);
TimeZone cdc_zone(const TableSpec& table);

}  // namespace weir::rows
