// A filter that compares a column with a bound that grows with the clock, such as `ts > NOW() - INTERVAL '1' HOUR`. It emits a row when the
// comparison becomes true, and retracts it when it becomes false. It stores only the rows whose result is yet to change.
//
//   state := key: a packed row; value: its count, 8 bytes; whether it is emitted, 1 byte; the sort key of the column
//
// The state does not depend on the time of its checkpoint, so tasks may have different clocks. If the bound decreases, retracted rows do not
// return.
#pragma once

#include <string>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/expression.hpp>
#include <weir/rows/row_keys.hpp>

namespace weir::rows {

struct TemporalFilterSpec {
  enum class Test : std::uint8_t { Less, LessOrEqual, Equal, GreaterOrEqual, Greater };

  RowTypePtr output;  // the input's columns, with signs
  std::uint32_t column = 0;
  Test test = Test::Greater;
  Expression bound = {};  // has no columns, and the storage of `column`
  ColumnList partitioned_by = {};
  std::string table = {};  // the name of its state
};

/// Accepts append-only or updating input.
OperatorFactory temporal_filter(TemporalFilterSpec spec);

}  // namespace weir::rows
