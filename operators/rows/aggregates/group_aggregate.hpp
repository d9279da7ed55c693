// GROUP BY without a window: one row per group, which is updated as rows are added and retracted. A batch produces at most one update per
// group, and none if the group's result is unchanged. The output has the key columns, then one column per call.
#pragma once

#include <optional>
#include <vector>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/aggregate_call.hpp>
#include <weir/rows/row_keys.hpp>

namespace weir::rows {

/// The specification that all aggregating operators share.
struct AggregateSpec {
  RowTypePtr input;
  KeyColumns key = {};
  std::vector<AggregateCall> calls = {};
  std::optional<std::uint32_t> merged = {};  // the column that batch_merge() has added, if the input is pre-aggregated
  RowTypePtr output = {};

  Fields key_fields() const;
  RowType::Signs signs() const { return input->signs(); }
  /// Returns true if a result contains the values of its group. It is built again for each batch that changes the group.
  bool has_lists() const;
};

struct GroupAggregateSpec {
  AggregateSpec aggregate;
  bool upserts = false;  // an update is emitted without the retraction of the old row
  /// A group is dropped, without a retraction, when it has received no row for this long in processing time. With a TTL, unchanged results
  /// are emitted again, so that they do not expire downstream.
  std::optional<Duration> time_to_live = {};
  bool has_row_for_no_rows = false;  // only without a key: a result exists even for empty input
  /// Batch mode: a group's result is withheld until event time ends. A result is retracted only if it was emitted before the job was
  /// restored. Cannot be combined with a TTL.
  bool at_end = false;
};

/// State: one group per key.
OperatorFactory group_aggregate(GroupAggregateSpec spec);

}  // namespace weir::rows
