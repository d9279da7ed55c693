// Passes on the batches of all its inputs as those of one type: UNION ALL, and the check of NOT NULL before a sink. It has no state.
#pragma once

#include <string>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/row_batch.hpp>

namespace weir::rows {

struct PassSpec {
  RowTypePtr output;         // has the values of the inputs' types
  ColumnList required = {};  // a NULL in one of these columns fails the job
  bool drops_nulls = false;  // such a row is left out instead
  std::string table = {};    // for the message
};

OperatorFactory pass_rows(PassSpec spec);

}  // namespace weir::rows
