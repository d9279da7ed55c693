// A join of any kind as a relation. Conditions that look at one side only are applied to that side where this changes no row, and a
// filter above an outer join that NULLs cannot pass makes it an inner one.
#pragma once

#include <weir/sql/join_plan.hpp>

namespace weir::sql {

/// With all columns that join_facts() names.
RelationPtr joined(JoinClause clause);

/// The right side of a lookup is no input: nothing else may read its source, which would wait for the stream and the stream for it.
class Join final : public Relation {
 public:
  /// `results` are its columns, among those that join_facts() names; they ascend.
  Join(JoinClause clause, JoinPlan plan, ColumnList results);

  const JoinClause& clause() const { return clause_; }
  const JoinPlan& plan() const { return plan_; }

  std::string identity() const override;
  std::vector<ColumnList> needs(const ColumnList& wanted) const override;
  Rebuilt rebuilt(const ColumnList& wanted, const std::vector<Rebuilt>& inputs) const override;
  std::optional<Absorbed> absorb(const Expressions& conjuncts) const override;
  Description describe() const override;
  RowStream build(GraphBuilder& builder) const override;

 private:
  std::array<ColumnList, 2> needs_of_sides(const ColumnList& wanted) const;

  JoinClause clause_;
  JoinPlan plan_;
  ColumnList results_;
};

}  // namespace weir::sql
