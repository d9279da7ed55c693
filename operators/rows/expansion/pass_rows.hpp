// Forwards the batches of all its inputs under one row type. It implements UNION ALL, and the NOT NULL check before a sink. It has no
// state.
#pragma once

#include <string>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/row_batch.hpp>

namespace weir::rows {

struct PassSpec {
  RowTypePtr output;         // compatible with the types of all inputs
  ColumnList required = {};  // a NULL in one of these columns fails the job
  bool drops_nulls = false;  // drops such a row instead
  std::string table = {};    // for the message
};

OperatorFactory pass_rows(PassSpec spec);

}  // namespace weir::rows
