// The relation for MATCH_RECOGNIZE. It has one row per match: the partition keys, then the measures.
#pragma once

#include <vector>

#include <weir/rows/match_operator.hpp>
#include <weir/sql/partitions.hpp>

namespace weir::sql {

class PatternMatch final : public Relation {
 public:
  struct Spec {
    Partitions partitions;  // its order excludes the leading time attribute
    rows::TimeOrder order;
    rows::RowPattern pattern;
    Attributes measures;
  };

  PatternMatch(const RelationPtr& input, Spec spec, const Location& location);

  const Spec& spec() const { return spec_; }

  std::string identity() const override;
  RelationFingerprint fingerprint(const Fingerprinter& plan) const override;
  std::vector<ColumnList> needs(const ColumnList& wanted) const override;
  Rebuilt rebuilt(const ColumnList& wanted, const std::vector<Rebuilt>& inputs) const override;
  std::vector<InputFilter> filters_below(const Expression& conjunct) const override;
  Description describe() const override;
  RowStream build(GraphBuilder& builder) const override;

 private:
  std::string text() const;

  Spec spec_;
};

/// Calls visit(value) for each MatchValue of the conditions and of the measures.
template <class Pattern, class Visit>
void for_each_match_value(Pattern& pattern, const Visit& visit) {
  for (auto& variable : pattern.variables) {
    for (auto& value : variable.condition.values) visit(value);
  }
  for (auto& value : pattern.measures.values) visit(value);
}

}  // namespace weir::sql
