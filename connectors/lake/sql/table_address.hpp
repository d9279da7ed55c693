// Translates the options of a delta or iceberg table, or of an Iceberg catalog, into an address. The functions contact no server, and
// throw TableError.
#pragma once

#include <weir/lake/lake_address.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::rows {

/// The rules that depend on the catalog and the storage, for TableConnector::options(). Refuses unsupported types of catalog.
OptionRules lake_address_options(const TableSpec& table);

LakeAddress lake_address(const TableSpec& table);

/// For the options of an Iceberg catalog or of one of its tables.
LakeProperties iceberg_catalog_properties(const TableOptions& options);

}  // namespace weir::rows
