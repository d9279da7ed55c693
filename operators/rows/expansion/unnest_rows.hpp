// UNNEST: emits one row for each element of a list column. Rows keep their order, times and signs. It has no state.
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
  ColumnList parts = {};                     // indexes into element_fields()
  bool ordinal = false;                      // adds the element's position, from 1
  bool keeps_empty = false;                  // a list that produces no row produces one with NULLs, as in a LEFT JOIN
  std::optional<Expression> condition = {};  // for a LEFT JOIN, over the output: an element counts only if it is TRUE
  RowTypePtr output = {};
};

/// Returns the columns that an element becomes: the fields of a ROW, the key and value of a MAP, or else the unnamed element itself. An
/// element of a MULTISET is repeated by its count. As in Flink, a NULL ROW produces no row.
Fields element_fields(const DataType& list_type);

OperatorFactory unnest_rows(UnnestSpec spec);

}  // namespace weir::rows
