// UNNEST: a row for each element of a column of lists. Rows keep their order, times and signs. It has no state.
#pragma once

#include <optional>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/expression.hpp>
#include <weir/rows/row_batch.hpp>

namespace weir::rows {

/// The output has the `kept` columns, then the `parts` of the element, then the ordinal.
struct UnnestSpec {
  std::uint32_t list = 0;  // the column
  DataType list_type;      // an ARRAY, a MAP or a MULTISET
  ColumnList kept = {};
  ColumnList parts = {};                     // numbers among element_fields()
  bool ordinal = false;                      // the element's place, from 1
  bool keeps_empty = false;                  // a list that gives no row gives one with NULLs, as in a LEFT JOIN
  std::optional<Expression> condition = {};  // of a LEFT JOIN, over the output: an element counts only where it is TRUE
  RowTypePtr output = {};
};

/// The columns that an element becomes: the fields of a ROW, the key and value of a MAP, or else the element itself without a name. An
/// element of a MULTISET comes as often as it is counted. As in Flink, a ROW that is NULL gives no row.
Fields element_fields(const DataType& list_type);

OperatorFactory unnest_rows(UnnestSpec spec);

}  // namespace weir::rows
