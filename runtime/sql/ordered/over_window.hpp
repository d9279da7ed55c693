// The window functions that share one OVER clause. The relation has the columns of its input, then one column per call. A ROW_NUMBER whose
// value a filter limits is replaced by RankedRows.
#pragma once

#include <vector>

#include <weir/rows/over_operators.hpp>
#include <weir/sql/ranked_rows.hpp>

namespace weir::sql {

class OverWindow final : public Relation {
 public:
  struct Call {
    rows::OverCall call;
    Attribute result;
  };
  struct Spec {
    Partitions partitions;
    rows::OverFrame frame;
    RankSettings settings;
    std::vector<Call> calls = {};
    std::optional<rows::RankLimit> limit = {};  // set when its columns are final; see limited_by()
  };

  OverWindow(const RelationPtr& input, Spec spec, const Location& location);

  /// For a sole reader that filters by `condition`, returns the same relation without the rows whose rank the filter rejects. Returns null
  /// if the condition limits no rank.
  RelationPtr limited_by(const Expression& condition) const;

  std::string identity() const override;
  RelationFingerprint fingerprint(const Fingerprinter& plan) const override;
  std::vector<ColumnList> needs(const ColumnList& wanted) const override;
  Rebuilt rebuilt(const ColumnList& wanted, const std::vector<Rebuilt>& inputs) const override;
  std::optional<Absorbed> absorb(const Expressions& conjuncts) const override;
  std::vector<InputFilter> filters_below(const Expression& conjunct) const override;
  Description describe() const override;
  RowStream build(GraphBuilder& builder) const override;

 private:
  /// The identity without the mini-batch setting, which only chooses a strategy, so that an edit of it keeps the state.
  std::string meaning() const;
  std::vector<rows::OverCall> calls() const;
  std::string text_of_calls() const;
  std::string text_of_window() const;
  StateNote state_by_time() const;
  RowStream build_sorted(GraphBuilder& builder, const PartitionedStep& step, rows::OverSpec spec) const;

  Spec spec_;
};

/// Return the columns that an aggregate reads, and the same aggregate with each column c replaced by mapping[c].
ColumnList columns_of(const rows::AggregateCall& call);
rows::AggregateCall renumbered(rows::AggregateCall call, const ColumnList& mapping);
/// For Relation::identity().
std::string identity_of(const rows::AggregateCall& call);

}  // namespace weir::sql
