// In batch mode a changelog stands for the rows that remain at its end, and no operator may compute on rows that are retracted later.
#pragma once

#include <weir/dataflow/operator.hpp>
#include <weir/rows/row_keys.hpp>

namespace weir::rows {

/// Keeps the rows of a changelog, and emits those that remain when event time ends, in the order of their arrival. A retraction cancels the
/// oldest equal row. If there is none it is passed on at once, since the row may have been emitted before the job was restored. So the
/// output has signs, as the input has. State: all rows that are not retracted.
OperatorFactory compacted_changes(RowTypePtr type, ColumnList partition_key);

}  // namespace weir::rows
