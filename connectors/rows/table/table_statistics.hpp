// What a connector can estimate of a table without reading its rows. The planner orders the joins of a batch job by it. Value types.
#pragma once

#include <optional>
#include <vector>

namespace weir::rows {

struct ColumnStatistics {
  std::optional<double> distinct = {};
  /// The bounds of a number, a date or a time, in the representation of data_type.hpp: a decimal is unscaled.
  std::optional<double> min = {};
  std::optional<double> max = {};
  double null_share = 0;
};

struct TableStatistics {
  double rows = 0;
  std::vector<ColumnStatistics> columns = {};  // for each column of the TableSpec, or none
};

}  // namespace weir::rows
