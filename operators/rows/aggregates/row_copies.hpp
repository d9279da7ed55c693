// Operators without state that send each row several times, with its time and sign.
#pragma once

#include <vector>

#include <weir/rows/row_batch.hpp>
#include <weir/rows/windows.hpp>

namespace weir::rows {

/// TUMBLE, HOP or CUMULATE as a table: each row once for each of its windows, open or not, with window_start, window_end and window_time
/// behind its columns.
OperatorFactory window_rows(Windows windows, RowTypePtr output);

struct GroupingSetsSpec {
  ColumnList keys;
  std::vector<std::vector<bool>> sets;  // for each of the keys, whether the set has it
  RowTypePtr output;
};

/// Each row once for each grouping set. Behind its columns come the keys, which are NULL where the set lacks them, and the set's number as
/// an INT, from 1.
OperatorFactory grouping_sets(GroupingSetsSpec spec);

}  // namespace weir::rows
