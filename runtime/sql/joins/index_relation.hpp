// The relation for an index that several joins share (join_order/index_sharing.hpp). It has the rows of its input, and only joins read it.
#pragma once

#include <weir/sql/join_plan.hpp>

namespace weir::sql {

class SharedIndex final : public Relation {
 public:
  struct Spec {
    ColumnList key;
    ColumnList stored;  // they include the key, and are never pruned, so that the state outlives the join that has needed them
    std::optional<Duration> time_to_live;
    std::string filter;                // the text of the input's condition, if any
    std::string derivation;            // how the input results from its tables; empty for a table itself
    bool has_bounded_readers = false;  // a task ends with its last input, so they are not combined with unbounded ones

    bool operator==(const Spec&) const = default;
  };

  SharedIndex(const RelationPtr& input, Spec spec) : Relation({input}, input->properties(), input->location()), spec_(std::move(spec)) {}

  const Spec& spec() const { return spec_; }
  /// The operator's name has no statement in it, since any of them may be removed. Its wording must not change.
  std::string name() const;

  std::string identity() const override;
  RelationFingerprint fingerprint(const Fingerprinter& plan) const override;
  std::vector<ColumnList> needs(const ColumnList& /*wanted*/) const override { return {spec_.stored}; }
  Rebuilt rebuilt(const ColumnList& wanted, const std::vector<Rebuilt>& inputs) const override;
  Description describe() const override;
  RowStream build(GraphBuilder& builder) const override;

 private:
  Spec spec_;
};

/// Returns null unless this side of the join is a shared index.
inline const SharedIndex* shared_index_of(const JoinClause& clause, std::uint32_t side) {
  return dynamic_cast<const SharedIndex*>(&clause.side(side));
}
inline bool reads_shared_index(const JoinClause& clause) {
  return shared_index_of(clause, kLeftSide) != nullptr || shared_index_of(clause, kRightSide) != nullptr;
}

}  // namespace weir::sql
