// The fields that a scan decodes: only those that its columns lead to or through. A value type.
#pragma once

#include <weir/tables/scan_filters.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::rows {

struct FieldSelection {
  static constexpr std::uint32_t kNoField = UINT32_MAX;

  FieldSelection(const Fields& all, std::vector<FieldPath> columns);

  Fields fields;
  std::vector<FieldPath> paths;  // of the same columns, into `fields`
};

/// Keeps the filters on top-level fields, and renumbers them. `fields` has an entry for each column of the scan, which may be kNoField.
ScanFilters filters_on_fields(const ScanFilters& filters, const ColumnList& fields);

}  // namespace weir::rows
