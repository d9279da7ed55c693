// The relation that aggregates. Its columns are the keys, then one column per call, then window_start, window_end and window_time if it has
// windows. If the input rows already carry their windows (Windowing::given), window_start is omitted. Without windows the result is
// updating, except for a DISTINCT (no calls) of append-only input.
#pragma once

#include <optional>
#include <vector>

#include <weir/rows/group_aggregate.hpp>
#include <weir/sql/bound_aggregate.hpp>
#include <weir/sql/windowing.hpp>

namespace weir::sql {

struct RowInput;

class GroupBy final : public Relation {
 public:
  struct Spec {
    ColumnList keys = {};
    std::vector<BoundAggregate> calls = {};  // their arguments are plain columns
    std::optional<Windowing> windowing = {};
    bool newest_slice_first = false;            // see WindowAggregateSpec
    std::optional<Duration> time_to_live = {};  // this field and the next three apply only without windows; see GroupAggregateSpec
    bool has_row_for_no_rows = false;
    bool upserts = false;
    bool at_end = false;
    std::optional<rows::WindowFiring> firing = {};  // makes the result of windows updating, so that `upserts` applies too
  };

  GroupBy(const RelationPtr& input, Spec spec, const Location& location);

  const Spec& spec() const { return spec_; }

  std::string identity() const override;
  RelationFingerprint fingerprint(const Fingerprinter& plan) const override;
  std::vector<ColumnList> needs(const ColumnList& wanted) const override;
  Rebuilt rebuilt(const ColumnList& wanted, const std::vector<Rebuilt>& inputs) const override;
  std::vector<InputFilter> filters_below(const Expression& conjunct) const override;
  RelationPtr as_upserts(const ColumnList& key) const override;
  Description describe() const override;
  RowStream build(GraphBuilder& builder) const override;

 private:
  /// Returns the indexes of the calls whose results are among these output columns.
  ColumnList calls_in(const ColumnList& columns) const;
  std::string grouping_text() const;
  /// Returns true for processing-time windows over updating input, where a retraction needs the arrival time of its row.
  bool stores_arrival_times() const;
  RowInput add_arrival_times(GraphBuilder& builder, const RowInput& in) const;
  void merge_batches(GraphBuilder& builder, RowInput& in, rows::AggregateSpec& aggregate) const;
  OperatorFactory make_operator(const rows::AggregateSpec& aggregate) const;

  Spec spec_;
};

}  // namespace weir::sql
