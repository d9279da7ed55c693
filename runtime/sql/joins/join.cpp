#include <weir/sql/join.hpp>

#include <algorithm>

#include <weir/rows/calls.hpp>
#include <weir/rows/simplify.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/fingerprint.hpp>
#include <weir/sql/index_relation.hpp>
#include <weir/sql/join_operators.hpp>
#include <weir/sql/join_text.hpp>
#include <weir/sql/stored_join_order.hpp>

namespace weir::sql {
namespace {

using JoinReading = JoinClause::Reading;

Relations inputs_of_join(const JoinClause& clause) {
  if (clause.reading == JoinReading::Lookup) return {clause.sides[kLeftSide]};
  return {clause.sides[kLeftSide], clause.sides[kRightSide]};
}

Properties properties_of_results(Properties all, const ColumnList& results) {
  all.unique_keys = surviving_keys(all.unique_keys, inverse_mapping(results, all.columns.size()));
  all.columns = items_at(all.columns, results);
  return all;
}

RelationPtr make_join(JoinClause clause, ColumnList results) {
  JoinPlan plan = plan_join(clause);
  return std::make_shared<Join>(std::move(clause), std::move(plan), std::move(results));
}

/// Returns true if rows of `side` that fail a conjunct of the join condition can be filtered out before the join.
bool may_filter_first(const JoinClause& clause, const JoinPlan& plan, std::uint32_t side) {
  if (rows::counts_matches(clause.type, side) && clause.type != JoinType::Semi) return false;
  if (side == kRightSide && clause.reading == JoinReading::Versions) return false;  // an older version would become current instead
  // Rows of the other side leave the state when they find their unique match on this side. If that match were filtered out, they would stay
  // forever.
  return !plan.retention[1 - side].other_key_is_unique || plan.retention[side].other_key_is_unique || plan.keys.empty();
}

/// Pushes the conjuncts that refer to only one side into that side.
JoinClause with_filters_first(JoinClause clause) {
  clause.condition = rows::simplify_condition(clause.condition);
  const JoinPlan plan = plan_join(clause);
  std::array<Expressions, 2> filters;
  Expressions staying;
  for (const Expression& conjunct : rows::conjuncts_of(clause.condition)) {
    const std::optional<std::uint32_t> side = clause.side_of(conjunct);
    // A non-deterministic conjunct cannot be evaluated again for a retracted pair. As a filter on one side, its result is kept in state.
    const bool may_move = conjunct.is_deterministic() || (conjunct.has_columns() && tests_pairs_again(clause, plan));
    if (side && may_move && may_filter_first(clause, plan, *side)) filters[*side].push_back(clause.within(*side, conjunct));
    else staying.push_back(conjunct);
  }
  clause.condition = rows::all_of(std::move(staying));
  for (const std::uint32_t side : {kLeftSide, kRightSide}) {
    if (!filters[side].empty()) clause.sides[side] = filtered(clause.sides[side], rows::all_of(std::move(filters[side])), clause.location);
  }
  return clause;
}

/// Returns the simplest join type that gives the same rows under `filter`: a side stays outer only if the filter accepts its NULLs.
JoinType type_below(const JoinClause& clause, const Expression& filter) {
  if (!rows::makes_pairs(clause.type) || clause.single_match) return clause.type;
  const std::uint32_t first_right = clause.first_column(kRightSide);
  const bool left = rows::preserves(clause.type, kLeftSide) && !rows::rejects_nulls(filter, first_right, clause.width());
  const bool right = rows::preserves(clause.type, kRightSide) && !rows::rejects_nulls(filter, 0, first_right);
  if (left) return right ? JoinType::Full : JoinType::Left;
  return right ? JoinType::Right : JoinType::Inner;
}

/// Returns a copy of a lookup table's relations, pruned to the wanted columns.
Rebuilt pruned_table(const Relation& table, const ColumnList& wanted) {
  std::vector<Rebuilt> inputs;
  if (!table.inputs().empty()) inputs.push_back(pruned_table(table.input(), as_set(table.needs(wanted).front())));
  return table.rebuilt(wanted, inputs);
}

/// The name differs from that of a join with both its sides, so that an edit which ends the sharing cannot keep half of the state.
NamedJoinPlan in_order_of_index(const GraphBuilder& builder, const JoinClause& clause, JoinPlan plan) {
  const std::uint32_t side = shared_index_of(clause, kLeftSide) != nullptr ? kLeftSide : kRightSide;
  const ColumnList& key = shared_index_of(clause, side)->spec().key;
  std::ranges::sort(plan.keys, {}, [&](const JoinKey& one) { return std::ranges::find(key, one.values[side].index()); });
  std::string name = builder.state_name(name_of_join(clause, plan) + " with a shared index");
  return {std::move(plan), std::move(name)};
}

std::string identity_of_table(const Relation& table) {
  return table.identity() + (table.inputs().empty() ? "" : " of " + identity_of_table(table.input()));
}

}  // namespace

RelationPtr joined(JoinClause clause) {
  const std::size_t left = clause.side(kLeftSide).width();
  const std::size_t width = rows::makes_pairs(clause.type) ? clause.width() : left + (clause.type == JoinType::Mark ? 1 : 0);
  return make_join(with_filters_first(std::move(clause)), first_columns(width));
}

Join::Join(JoinClause clause, JoinPlan plan, ColumnList results)
    : Relation(inputs_of_join(clause), properties_of_results(join_properties(clause, plan), results), clause.location),
      clause_(std::move(clause)),
      plan_(std::move(plan)),
      results_(std::move(results)) {}

std::string Join::identity() const {
  std::string text = "join " + std::to_string(static_cast<int>(clause_.type)) + " " + rows::identity_of(clause_.condition) + " " +
                     identity_of(results_) + " " + clause_.zone.name() + (clause_.single_match ? " single" : "");
  for (const auto& ttl : clause_.time_to_live) text += " " + std::to_string(ttl.value_or(Duration(0)).count());
  if (clause_.batch) text += " batch";
  if (clause_.always_regular) text += " regular";
  if (clause_.hashed) text += " builds " + std::to_string(clause_.build_side);
  if (clause_.reading == JoinReading::Versions) text += " as of " + identity_of({clause_.times[0], clause_.times[1]});
  if (clause_.reading == JoinReading::Lookup) text += " in " + identity_of_table(clause_.side(kRightSide));
  if (clause_.retry.times > 0) text += " again " + std::to_string(clause_.retry.times) + " " + std::to_string(clause_.retry.delay.count());
  return text;
}

RelationFingerprint Join::fingerprint(const Fingerprinter& plan) const {
  Fingerprint base = hash_join(static_cast<Fingerprint>(clause_.type), hash_integer(static_cast<Fingerprint>(plan_.strategy)));
  Fingerprints all;
  for (const std::uint32_t side : {kLeftSide, kRightSide}) {
    const RelationFingerprint& below = plan.of(clause_.side(side));
    base = hash_join(hash_join(base, below.rows()), plan.of_ttl(clause_.time_to_live[side]));
    if (clause_.reading == JoinReading::Versions) base = hash_join(base, below.columns[clause_.times[side]]);
    for (const Fingerprint column : below.columns) all.push_back(hash_join(side, column));
  }
  base = combined_fingerprint(base, plan.of_conjuncts(clause_.condition, all));
  if (clause_.type == JoinType::Mark) all.insert(all.begin() + clause_.first_column(kRightSide), base);
  return {.base = base, .columns = items_at(all, results_)};
}

std::array<ColumnList, 2> Join::needs_of_sides(const ColumnList& wanted) const {
  const std::uint32_t first_right = clause_.first_column(kRightSide);
  ColumnList needed = renumbered(wanted, results_);
  if (clause_.type == JoinType::Mark) std::erase(needed, first_right);
  add_columns(needed, clause_.condition);
  std::array<ColumnList, 2> sides;
  for (const std::uint32_t column : needed) {
    if (column < first_right) sides[kLeftSide].push_back(column);
    else sides[kRightSide].push_back(column - first_right);
  }
  if (clause_.reading == JoinReading::Versions) {
    for (const std::uint32_t side : {kLeftSide, kRightSide}) sides[side].push_back(clause_.times[side]);
    sides[kRightSide].insert(sides[kRightSide].end(), clause_.version_key.begin(), clause_.version_key.end());
  }
  for (const std::uint32_t side : {kLeftSide, kRightSide}) {
    if (const SharedIndex* index = shared_index_of(clause_, side)) sides[side] = index->spec().stored;
  }
  return sides;
}

std::vector<ColumnList> Join::needs(const ColumnList& wanted) const {
  const std::array<ColumnList, 2> sides = needs_of_sides(wanted);
  return {sides.begin(), sides.begin() + std::ssize(inputs())};
}

Rebuilt Join::rebuilt(const ColumnList& wanted, const std::vector<Rebuilt>& inputs) const {
  const Rebuilt& left = inputs.front();
  const bool looks_up = clause_.reading == JoinReading::Lookup;
  const Rebuilt right = looks_up ? pruned_table(clause_.side(kRightSide), as_set(needs_of_sides(wanted)[kRightSide])) : inputs.back();
  JoinClause clause = clause_;
  clause.sides = {left.relation, right.relation};
  ColumnList mapping = left.mapping;
  for (const std::uint32_t index : right.mapping) mapping.push_back(index == kNoColumn ? index : index + clause.first_column(kRightSide));
  clause.condition = rows::renumber(clause.condition, mapping);
  if (clause.reading == JoinReading::Versions) {
    clause.times = {left.mapping[clause.times[kLeftSide]], right.mapping[clause.times[kRightSide]]};
    clause.version_key = renumbered(clause.version_key, right.mapping);
  }
  if (clause.type == JoinType::Mark) {
    mapping = left.mapping;
    mapping.push_back(clause.first_column(kRightSide));
  }
  ColumnList results = renumbered(renumbered(wanted, results_), mapping);
  return {make_join(std::move(clause), std::move(results)), inverse_mapping(wanted, width())};
}

std::optional<Absorbed> Join::absorb(const Expressions& conjuncts) const {
  const Expressions over_sides = mapped(conjuncts, [&](const Expression& conjunct) { return rows::renumber(conjunct, results_); });
  JoinClause clause = clause_;
  clause.type = type_below(clause_, rows::all_of(over_sides));

  Expressions condition = rows::conjuncts_of(clause.condition);
  std::array<Expressions, 2> filters;
  Expressions rest;
  for (std::size_t i = 0; i < conjuncts.size(); ++i) {
    const std::optional<std::uint32_t> side = clause.side_of(over_sides[i]);
    const bool is_mark = clause.type == JoinType::Mark && side != kLeftSide;
    if (clause.type == JoinType::Inner) condition.push_back(over_sides[i]);
    else if (side && !is_mark && !rows::preserves(clause.type, 1 - *side)) filters[*side].push_back(clause.within(*side, over_sides[i]));
    else rest.push_back(conjuncts[i]);
  }
  if (rest.size() == conjuncts.size() && clause.type == clause_.type) return std::nullopt;
  clause.condition = rows::all_of(std::move(condition));
  for (const std::uint32_t side : {kLeftSide, kRightSide}) {
    if (!filters[side].empty()) clause.sides[side] = filtered(clause.sides[side], rows::all_of(std::move(filters[side])), location());
  }
  return Absorbed{make_join(with_filters_first(std::move(clause)), results_), std::move(rest)};
}

Description Join::describe() const { return describe_join(clause_, plan_); }

RowStream Join::build(GraphBuilder& builder) const {
  ColumnList results = results_;
  if (clause_.type == JoinType::Mark) std::ranges::replace(results, clause_.first_column(kRightSide), clause_.width());
  const NamedJoinPlan named =
      reads_shared_index(clause_) ? in_order_of_index(builder, clause_, plan_) : in_stored_order(builder, clause_, plan_);
  return add_join(builder, {*this, clause_, named.plan, std::move(results), row_type(), named.name});
}

}  // namespace weir::sql
