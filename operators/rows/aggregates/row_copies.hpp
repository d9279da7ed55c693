// Stateless operators that emit several copies of each row, with its time and sign.
#pragma once

#include <vector>

#include <weir/rows/row_batch.hpp>
#include <weir/rows/windows.hpp>

namespace weir::rows {

/// The table functions TUMBLE, HOP and CUMULATE. Emits each row once for each of its windows, open or closed, followed by window_start,
/// window_end and window_time.
OperatorFactory window_rows(Windows windows, RowTypePtr output);

struct GroupingSetsSpec {
  ColumnList keys;
  std::vector<std::vector<bool>> sets;  // for each set and key, whether the set contains the key
  RowTypePtr output;
};

/// Emits each row once per grouping set. Its columns are followed by the keys, which are NULL where the set lacks them, and by the set's
/// number as an INT, from 1.
OperatorFactory grouping_sets(GroupingSetsSpec spec);

}  // namespace weir::rows
