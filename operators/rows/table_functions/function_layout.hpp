// What the planner passes to the operator of a table function after projection pushdown. The operator's rows have the `kept` columns of its
// input, followed by the columns that the function adds. A value type.
#pragma once

#include <weir/rows/partitioned_operator.hpp>

namespace weir::rows {

struct FunctionLayout {
  /// The input and output types, and the key. Without PARTITION BY all rows share one empty key.
  Partitioning partitioning;
  ColumnList arguments;  // the input columns that the function reads, in the order of its parameters
  ColumnList kept;       // the input columns that are passed through

  /// The types of the arguments, with their names.
  Fields argument_fields() const;
  /// The columns that the function adds.
  Fields added_fields() const;

  /// Returns one row for each row of `in`, with its time and sign.
  RowBatchPtr extend(const RowBatch& in, const Vectors& added) const;
  /// Returns one row for each of `rows`, which are indexes into `in`.
  RowBatchPtr extend(const RowBatch& in, std::span<const std::uint32_t> rows, const Vectors& added) const;
};

}  // namespace weir::rows
