// What the planner tells the operator of a table function, once it knows which columns are still wanted. The operator's rows have the
// `kept` columns of its input, and then the columns that the function adds. A value.
#pragma once

#include <weir/rows/partitioned_operator.hpp>

namespace weir::rows {

struct Applying {
  /// The types of input and output, and the key. Without PARTITION BY all rows have one key, of no columns.
  Partitioning partitioning;
  ColumnList arguments;  // of the input: the columns that the function reads, in the order that it asked for
  ColumnList kept;       // of the input

  /// The types of the arguments, with their names.
  Fields argument_fields() const;
  /// The columns that the function adds.
  Fields added_fields() const;

  /// One row for each row of `in`, with its time and sign.
  RowBatchPtr extend(const RowBatch& in, const Vectors& added) const;
  /// One row for each of `rows`, which are numbers of rows of `in`.
  RowBatchPtr extend(const RowBatch& in, std::span<const std::uint32_t> rows, const Vectors& added) const;
};

}  // namespace weir::rows
