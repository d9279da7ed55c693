// The relation of a hash aggregate. It wraps the GroupBy that says what it computes, and its result is append-only. It is made after columns
// have been pruned, and needs all columns of its input.
#pragma once

#include <memory>

#include <weir/rows/hash_aggregate.hpp>
#include <weir/sql/group_by.hpp>

namespace weir::sql {

class HashGroupBy final : public Relation {
 public:
  using Output = rows::HashAggregateSpec::Output;

  struct Spec {
    GroupBy::Spec groups;  // a call with DISTINCT must get each value only once per group
    bool merges = false;   // the input consists of partial rows
    Output output = Output::Results;
  };

  HashGroupBy(const RelationPtr& input, const Spec& spec, const Location& location);

  const Spec& spec() const { return spec_; }

  std::string identity() const override;
  RelationFingerprint fingerprint(const Fingerprinter& plan) const override;
  std::vector<ColumnList> needs(const ColumnList& wanted) const override;
  Rebuilt rebuilt(const ColumnList& wanted, const std::vector<Rebuilt>& inputs) const override;
  Description describe() const override;
  RowStream build(GraphBuilder& builder) const override;

 private:
  HashGroupBy(const RelationPtr& input, Spec spec, std::shared_ptr<const GroupBy> groups);

  Spec spec_;
  std::shared_ptr<const GroupBy> groups_;
};

/// Returns the keys and the calls as an operator needs them, without partitioning and output.
rows::AggregateSpec aggregate_spec_of(const Relation& input, const HashGroupBy::Spec& spec);

}  // namespace weir::sql
