#include <weir/sql/hash_join_links.hpp>

#include <algorithm>

#include <weir/sql/batch_rewriter.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/group_by.hpp>
#include <weir/sql/hash_group_by.hpp>
#include <weir/sql/optimiser.hpp>
#include <weir/sql/union_all.hpp>

namespace weir::sql {
namespace {

const Join* as_hash_join(const Relation& relation) {
  const auto* join = dynamic_cast<const Join*>(&relation);
  return join != nullptr && join->plan().is_hash_join ? join : nullptr;
}

/// Returns the column whose value the expression has, or kNoColumn.
std::uint32_t column_behind(const Expression& value) {
  const Expression narrow = without_widening(value);
  return narrow.is_column() ? narrow.index() : kNoColumn;
}

/// Sums and products are guarded because they check for overflow, but that fails only if the session says so.
bool may_fail(const Expression& value) {
  const bool is_arithmetic = (value.is_call("+") || value.is_call("-") || value.is_call("*")) && value.type().is_number();
  return is_arithmetic && !value.session().overflow_fails ? std::ranges::any_of(value.arguments(), may_fail) : value.is_guarded();
}

class HashJoinLinker {
 public:
  explicit HashJoinLinker(const Relations& sinks) : readers_(readers_of(sinks)) {}

  void link(const Join& join) {
    const std::uint32_t probe_side = 1 - join.clause().build_side;
    const Relation& probe = join.clause().side(probe_side);
    if (can_wait(probe)) links.holding_probe_side.insert(&join);
    if (rows::counts_matches(join.clause().type, probe_side) && join.clause().type != JoinType::Semi) return;
    for (const JoinKey& key : join.plan().keys) {
      if (key.null_matches) continue;
      filter_ = std::make_shared<rows::RuntimeFilter>();
      push(probe, column_behind(key.values[probe_side]), Partial::Allowed);
      if (filter_.use_count() > 1) links.filters_of_joins[&join].push_back({key.values[1 - probe_side], filter_});
    }
  }

  HashJoinLinks links;

 private:
  /// A filter may drop only some rows of a key, since it is not always applied. An aggregate then has a partial result for that key, which
  /// the join drops. No expression that can fail may see it before.
  enum class Partial : std::uint8_t { Allowed, Forbidden };

  bool is_shared(const Relation& relation) const { return readers_.at(&relation).size() > 1; }

  /// Returns true if backpressure on the relation reaches no other reader. It ends at a build side, which is always accepted.
  bool can_wait(const Relation& relation) const {
    if (is_shared(relation)) return false;
    if (const Join* join = as_hash_join(relation)) return can_wait(join->clause().side(1 - join->clause().build_side));
    return std::ranges::all_of(relation.inputs(), [this](const RelationPtr& input) { return can_wait(*input); });
  }

  /// Gives filter_ to the scans from which a column of the relation comes.
  void push(const Relation& relation, std::uint32_t column, Partial partial) {
    if (column == kNoColumn || is_shared(relation)) return;
    if (const auto* scan = dynamic_cast<const Scan*>(&relation)) {
      if (scan->takes_runtime_filter(column)) links.filters_of_scans[scan].push_back({column, filter_});
    } else if (const auto* calc = dynamic_cast<const Calc*>(&relation)) {
      const bool is_safe = !may_fail(calc->condition()) && std::ranges::none_of(calc->results(), may_fail);
      push(calc->input(), column_behind(calc->results()[column]), is_safe ? partial : Partial::Forbidden);
    } else if (const auto* groups = dynamic_cast<const GroupBy*>(&relation)) {
      push_below_groups(groups->input(), groups->spec(), column, partial);
    } else if (const auto* hashed = dynamic_cast<const HashGroupBy*>(&relation)) {
      const HashGroupBy::Spec& spec = hashed->spec();
      if (spec.output == HashGroupBy::Output::Results) push_below_groups(hashed->input(), spec.groups, column, partial);
      if (spec.output == HashGroupBy::Output::Partial && std::ranges::count(spec.groups.keys, column) > 0)
        push(hashed->input(), column, partial);
    } else if (const Join* join = as_hash_join(relation)) {
      push_into_sides(*join, join->results()[column], join->plan().rest.empty() ? partial : Partial::Forbidden);
    } else if (is_final_rows(relation) || is_union_all(relation)) {
      for (const RelationPtr& input : relation.inputs()) push(*input, column, partial);
    }
  }

  static bool fails_on_overflow(const BoundAggregate& aggregate) { return aggregate.call.overflow_fails; }

  void push_below_groups(const Relation& input, const GroupBy::Spec& spec, std::uint32_t column, Partial partial) {
    const bool is_safe = spec.calls.empty() || (partial == Partial::Allowed && std::ranges::none_of(spec.calls, fails_on_overflow));
    if (is_safe && !spec.windowing && column < spec.keys.size()) push(input, spec.keys[column], Partial::Forbidden);
  }

  void push_into_sides(const Join& join, std::uint32_t column, Partial partial) {
    const JoinClause& clause = join.clause();
    const std::uint32_t side = column < clause.first_column(kRightSide) ? kLeftSide : kRightSide;
    if (side == kRightSide && !rows::makes_pairs(clause.type)) return;  // the mark
    if (rows::preserves(clause.type, 1 - side)) return;
    column -= clause.first_column(side);
    const auto is_computed = [](const JoinKey& key) { return key.values[kLeftSide].is_guarded() || key.values[kRightSide].is_guarded(); };
    if (clause.single_match || std::ranges::any_of(join.plan().keys, is_computed)) partial = Partial::Forbidden;
    push(clause.side(side), column, partial);
    if (clause.type != JoinType::Inner && clause.type != JoinType::Semi) return;
    for (const JoinKey& key : join.plan().keys) {
      if (column_behind(key.values[side]) == column) push(clause.side(1 - side), column_behind(key.values[1 - side]), partial);
    }
  }

  Readers readers_;
  std::shared_ptr<rows::RuntimeFilter> filter_;  // the filter that is being pushed
};

}  // namespace

HashJoinLinks link_hash_joins(const Relations& sinks) {
  HashJoinLinker linker(sinks);
  for (const RelationPtr& relation : inputs_first(sinks)) {
    if (const Join* join = as_hash_join(*relation)) linker.link(*join);
  }
  return std::move(linker.links);
}

}  // namespace weir::sql
