// The conditions that all readers of a scan apply to its rows. A connector may use them to skip rows early, but need not.
#pragma once

#include <any>
#include <map>
#include <vector>

#include <weir/rows/expression.hpp>
#include <weir/rows/runtime_filter.hpp>

namespace weir::rows {

/// Values that connectors share among the scans of one job while it is planned, by keys of their choice.
using SharedByScans = std::map<std::string, std::any>;

/// Columns are indexes into ReadPlan::columns.
struct ScanFilters {
  Expressions conjuncts = {};
  std::vector<ColumnFilter> runtime_filters = {};
  std::optional<std::uint64_t> limit = {};     // the query needs only this many rows, and any will do
  bool advances_watermark = false;             // the query uses the table's watermark, so the order of rows matters
  std::shared_ptr<SharedByScans> shared = {};  // owned by the planner and the plans of all scans
};

}  // namespace weir::rows
