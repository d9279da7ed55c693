// INTERSECT and EXCEPT of two inputs with the same columns, either of which may be updating. NULL equals NULL. A row's multiplicity in the
// result follows from its count in each input, so a change costs one lookup.
//
// State: one entry per distinct row.
//
//   key := the row     value := its count in the left input, its count in the right input, its expiry time: int64 each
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
  std::optional<Duration> time_to_live = {};  // measured from an entry's last change
  bool at_end = false;                        // batch mode: EXCEPT withholds its rows until event time ends
};

OperatorFactory set_operation(SetOperationSpec spec);

}  // namespace weir::rows
