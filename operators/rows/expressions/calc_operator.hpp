// Filters rows and computes new columns from them: WHERE and the select list. Rows keep their order, times and signs. It has no state.
#pragma once

#include <weir/dataflow/operator.hpp>
#include <weir/rows/expression.hpp>
#include <weir/rows/row_batch.hpp>

namespace weir::rows {

struct CalcSpec {
  Expression condition;  // TRUE if there is no filter
  Expressions results;
  RowTypePtr output;  // a field for each result
};

OperatorFactory calc_operator(CalcSpec spec);

}  // namespace weir::rows
