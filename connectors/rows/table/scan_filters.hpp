// The conditions that all readers of a scan apply to its rows. A connector may use them to skip rows early, but need not.
#pragma once

#include <vector>

#include <weir/rows/expression.hpp>
#include <weir/rows/runtime_filter.hpp>

namespace weir::rows {

/// Columns are indexes into ReadPlan::columns.
struct ScanFilters {
  Expressions conjuncts = {};
  std::vector<ColumnFilter> runtime_filters = {};
  std::optional<std::uint64_t> limit = {};  // the query needs only this many rows, and any will do
  bool advances_watermark = false;          // the query uses the table's watermark, so the order of rows matters
};

}  // namespace weir::rows
