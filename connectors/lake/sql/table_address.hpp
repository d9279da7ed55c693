// Translates the options of a delta or iceberg table, or of an Iceberg catalog, into an address. The functions contact no server, and
// throw TableError.
#pragma once

#include <weir/lake/lake_address.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::rows {

/// For TableConnector::options(). Refuses an unsupported type of catalog before its options are reported as unknown.
OptionRules lake_address_options(const TableSpec& table);

LakeAddress lake_address(const TableSpec& table);

/// For the options of an Iceberg catalog or of one of its tables.
LakeProperties iceberg_catalog_properties(const TableOptions& options);
std::string iceberg_namespace(const TableOptions& options, const std::string& database);

}  // namespace weir::rows
