// Iceberg's schemas and partition specs in JSON (appendix C of the specification), and the rules of their evolution. These functions throw
// PermanentFailure, or Json::exception for malformed metadata.
#pragma once

#include <weir/lake/iceberg_catalog.hpp>
#include <weir/lake/table_scan.hpp>

namespace weir::lake::iceberg {

/// Partition fields are numbered from here.
inline constexpr int kFirstPartitionId = 1000;

TableField parse_schema(const Json& schema);
/// Also reads the initial defaults, and the name mapping in the table's properties.
ScanSchema parse_scan_schema(const Json& schema, const Properties& properties);
/// Empty unless the field exists outside lists and maps.
ColumnPath path_of(const TableField& schema, int id);

/// The argument of IcebergTableHandle::create(), with the default properties.
Json create_request(const TableDefinition& definition);

/// The two arguments of IcebergTableHandle::commit().
struct CommitRequest {
  Json requirements = Json::array();
  Json updates = Json::array();

  void change_properties(const Properties& set, const std::vector<std::string>& removed);
};

CommitRequest alter_request(const MetadataPtr& metadata, const TableAlteration& alteration);

}  // namespace weir::lake::iceberg
