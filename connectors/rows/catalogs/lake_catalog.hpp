// The options of an Iceberg catalog. The module of the connector iceberg reads and changes it. The functions throw TableError.
#pragma once

#include <weir/tables/table_catalog.hpp>

namespace weir::rows {

/// For the options of a catalog or of a table. False means a Hadoop catalog; all other types are refused with advice.
bool is_rest_catalog(const TableOptions& options);

std::unique_ptr<TableCatalog> lake_catalog(TableOptions options);

}  // namespace weir::rows
