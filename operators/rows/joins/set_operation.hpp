// INTERSECT and EXCEPT of two inputs with the same columns, either of which may change. NULL equals NULL. How often a row is a result
// follows from how often each input has it, so a change costs one look-up.
//
// State: an entry for each different row.
//
//   key := the row     value := how often the left input has it, and the right one; the end of its life: int64 each
#pragma once

#include <cstdint>
#include <optional>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/row_keys.hpp>

namespace weir::rows {

enum class SetOperation : std::uint8_t { Intersect, IntersectAll, Except, ExceptAll };

struct SetOperationSpec {
  SetOperation operation = SetOperation::Intersect;
  KeyColumns key;  // all columns
  RowTypePtr output;
  std::optional<Duration> time_to_live = {};  // of an entry, since it last changed
  bool at_end = false;                        // batch mode: EXCEPT withholds its rows until event time ends
};

OperatorFactory set_operation(SetOperationSpec spec);

}  // namespace weir::rows
