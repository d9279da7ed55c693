#include <weir/sql/batch_rewriter.hpp>

#include <algorithm>

#include <weir/rows/final_rows.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/changelog_compaction.hpp>
#include <weir/sql/fingerprint.hpp>
#include <weir/sql/graph_builder.hpp>
#include <weir/sql/group_by.hpp>
#include <weir/sql/grouping_sets.hpp>
#include <weir/sql/join_operators.hpp>
#include <weir/sql/optimiser.hpp>
#include <weir/sql/semi_join_reduction.hpp>

namespace weir::sql {
namespace {

Properties as_appends(Properties properties) {
  properties.changes = Changes::Appends;
  properties.update_cause.clear();
  properties.keys_in_order = true;
  return properties;
}

class FinalRelation final : public Relation {
 public:
  explicit FinalRelation(const RelationPtr& input) : Relation({input}, as_appends(input->properties()), input->location()) {}

  std::string identity() const override { return "final rows"; }
  RelationFingerprint fingerprint(const Fingerprinter& plan) const override { return plan.of_whole_rows(*this, identity()); }
  std::vector<ColumnList> needs(const ColumnList& wanted) const override { return {wanted}; }
  Rebuilt rebuilt(const ColumnList& /*wanted*/, const std::vector<Rebuilt>& inputs) const override {
    return {std::make_shared<FinalRelation>(inputs.front().relation), inputs.front().mapping};
  }
  Description describe() const override { return {}; }

  RowStream build(GraphBuilder& builder) const override {
    const RowStream in = builder.stream_of(input());
    const rows::RowTypePtr type = row_type();
    return builder.add({.name = "final",
                        .make = rows::assume_append_only(type),
                        .inputs = {forwarded(in)},
                        .type = type,
                        .partitioned_by = in.partitioned_by});
  }
};

RelationPtr append_only(const RelationPtr& relation) {
  return relation->properties().append_only() ? relation : std::make_shared<FinalRelation>(relation);
}

}  // namespace

bool is_final_rows(const Relation& relation) { return dynamic_cast<const FinalRelation*>(&relation) != nullptr; }

BatchRewriter::BatchRewriter(const Relations& sinks) {
  const std::set<const Relation*> compacted = scans_to_compact(sinks);
  for (const RelationPtr& relation : inputs_first(sinks)) {
    const auto retracts = [&](const RelationPtr& input) { return retracting_.contains(input.get()); };
    const bool is_changelog = relation->inputs().empty() && !compacted.contains(relation.get());
    if (!relation->properties().append_only() && (is_changelog || std::ranges::any_of(relation->inputs(), retracts)))
      retracting_.insert(relation.get());
  }
}

RelationPtr BatchRewriter::rewrite(const Relation& old, const RelationPtr& now) {
  if (retracting_.contains(&old)) return now;
  if (const auto* join = dynamic_cast<const Join*>(now.get()); join != nullptr && join->plan().strategy == JoinPlan::Strategy::Regular)
    return rewrite_join(*join);
  if (const auto* groups = dynamic_cast<const GroupBy*>(now.get()); groups != nullptr && !groups->spec().windowing)
    return with_inputs(*groups, {append_only(groups->inputs().front())});
  if (copied_sets_of(*now) != nullptr) return with_inputs(*now, {append_only(now->inputs().front())});
  return now;
}

RelationPtr BatchRewriter::rewrite_join(const Join& join) {
  JoinClause clause = join.clause();
  for (RelationPtr& side : clause.sides) side = append_only(with_own_scan(side));
  if (rows::makes_pairs(clause.type) || join.plan().rest.empty()) {
    clause.hashed = true;
  } else if (std::optional<JoinClause> reduced = with_few_right_rows_per_key(clause)) {
    clause = std::move(*reduced);
    clause.sides[kRightSide] = append_only(clause.sides[kRightSide]);
    clause.hashed = true;
  }
  return joined(std::move(clause));
}

// Reading a few columns again is cheaper than storing the probe side until the build side has ended, and lets a scan have its own filters.
RelationPtr BatchRewriter::with_own_scan(const RelationPtr& relation) {
  const Scan* const scan = scan_of_table(*relation);
  if (scan == nullptr || !scan->table().reading.columnar) return relation;
  if (const auto* calc = dynamic_cast<const Calc*>(relation.get())) {
    const bool repeats = calc->condition().is_deterministic() && std::ranges::all_of(calc->results(), &Expression::is_deterministic);
    return repeats ? std::make_shared<Calc>(with_own_scan(calc->inputs().front()), calc->spec(), calc->location()) : relation;
  }
  Scan::Spec spec = scan->spec();
  spec.copy = ++copied_scans_;
  return std::make_shared<Scan>(std::move(spec), scan->location());
}

}  // namespace weir::sql
