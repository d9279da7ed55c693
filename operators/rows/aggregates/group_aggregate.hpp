// GROUP BY without a window: a row for each group, which changes as rows come and are taken back. A batch gives one change for each of its
// groups at the most, and none where the result is the same as before. The output has the key's columns, then one for each call.
#pragma once

#include <optional>
#include <vector>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/aggregate_call.hpp>
#include <weir/rows/row_keys.hpp>

namespace weir::rows {

/// What all operators that aggregate are told.
struct AggregateSpec {
  RowTypePtr input;
  KeyColumns key = {};
  std::vector<AggregateCall> calls = {};
  std::optional<std::uint32_t> merged = {};  // the column that batch_merge() has added, if the rows come through one
  RowTypePtr output = {};

  Fields key_fields() const;
  RowType::Signs signs() const { return input->has_signs() ? RowType::Signs::Some : RowType::Signs::None; }
};

struct GroupAggregateSpec {
  AggregateSpec aggregate;
  bool upserts = false;  // an update is sent without its -old
  /// A group is forgotten, without a word downstream, when it has had no row for so long by the clock. A result that stays the same is then
  /// sent again, so that it does not expire downstream.
  std::optional<Duration> time_to_live = {};
  bool has_row_for_no_rows = false;  // only without a key: there is always a result, from the first row or the end of the input on
  /// Batch mode: a group's result is withheld until event time ends. Only a result that was emitted before the job was restored is ever
  /// retracted. Excludes a time to live.
  bool at_end = false;
};

/// State: a group for each key.
OperatorFactory group_aggregate(GroupAggregateSpec spec);

}  // namespace weir::rows
