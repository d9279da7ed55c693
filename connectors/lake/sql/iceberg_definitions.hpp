// Converts between the tables of SQL's DDL and those of Iceberg. The functions throw PermanentFailure.
#pragma once

#include <weir/lake/table_log.hpp>
#include <weir/tables/catalog_change.hpp>

namespace weir::rows {

CatalogTable catalog_table_of(const std::string& name, const lake::TableDescription& table);

lake::TableDefinition iceberg_definition(const TableDraft& draft);

/// Leaves out what the table's current schema already reflects.
lake::TableAlteration iceberg_alteration(const CatalogChange& change, const lake::TableField& current);

}  // namespace weir::rows
