// The two operators by which any source uses runtime filters. A connector may also apply the filters itself, earlier.
#pragma once

#include <vector>

#include <weir/rows/runtime_filter.hpp>

namespace weir::rows {

/// Returns the same source, which begins to read only when the filters are complete. Barriers pass meanwhile. On a cluster it does not wait,
/// since the joins may run elsewhere.
OperatorFactory waiting_for_filters(OperatorFactory source, std::vector<ColumnFilter> filters);

/// Drops the rows that a complete filter rejects. It has no state.
OperatorFactory apply_runtime_filters(std::vector<ColumnFilter> filters);

}  // namespace weir::rows
