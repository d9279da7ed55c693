// The relation for every kind of join. A condition that refers to only one side is pushed into that side where this does not change the
// result. A filter above an outer join that rejects NULLs turns it into an inner join.
#pragma once

#include <weir/sql/join_plan.hpp>

namespace weir::sql {

/// Creates a join with all columns that join_properties() lists.
RelationPtr joined(JoinClause clause);

/// The right side of a lookup join is not among inputs(), so that the optimiser does not share its source. With another reader, the source
/// and the stream could each wait for the other.
class Join final : public Relation {
 public:
  /// `results` selects the output columns from those of join_properties(), in ascending order.
  Join(JoinClause clause, JoinPlan plan, ColumnList results);

  const JoinClause& clause() const { return clause_; }
  const JoinPlan& plan() const { return plan_; }
  const ColumnList& results() const { return results_; }

  std::string identity() const override;
  RelationFingerprint fingerprint(const Fingerprinter& plan) const override;
  std::vector<ColumnList> needs(const ColumnList& wanted) const override;
  Rebuilt rebuilt(const ColumnList& wanted, const std::vector<Rebuilt>& inputs) const override;
  std::optional<Absorbed> absorb(const Expressions& conjuncts) const override;
  Description describe() const override;
  bool needs_earlier_rows() const override { return plan_.strategy != JoinPlan::Strategy::Lookup; }
  RowStream build(GraphBuilder& builder) const override;

 private:
  std::array<ColumnList, 2> needs_of_sides(const ColumnList& wanted) const;

  JoinClause clause_;
  JoinPlan plan_;
  ColumnList results_;
};

}  // namespace weir::sql
