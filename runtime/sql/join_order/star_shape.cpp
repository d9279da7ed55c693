#include <weir/sql/star_shape.hpp>

#include <algorithm>

#include <weir/base/mapped.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/index_relation.hpp>
#include <weir/sql/join_graph.hpp>
#include <weir/sql/join_text.hpp>
#include <weir/sql/plan_choices.hpp>
#include <weir/sql/star_relation.hpp>

namespace weir::sql {
namespace {

/// Returns the index of each wanted value in `values`, to which it appends those that are missing.
ColumnList find_or_append(Expressions& values, const Expressions& wanted) {
  return mapped(wanted, [&](const Expression& value) {
    const auto is_same = [&](const Expression& other) { return rows::identity_of(value) == rows::identity_of(other); };
    const auto index = static_cast<std::uint32_t>(std::ranges::find_if(values, is_same) - values.begin());
    if (index == values.size()) values.push_back(value);
    return index;
  });
}

/// A column's type may have become nullable above its input, so a plain column is taken from the input again.
Expression as_value_of(const Relation& input, const Expression& value) { return value.is_column() ? input.column(value.index()) : value; }

}  // namespace

const Join* StarShape::as_member(const Relation& relation) {
  const Join* const join = as_regular_join(relation);
  if (join == nullptr || (join->clause().type != JoinType::Inner && join->clause().type != JoinType::Left)) return nullptr;
  if (reads_shared_index(join->clause())) return nullptr;
  const JoinPlan& plan = join->plan();
  const bool has_only_key = !plan.keys.empty() && plan.rest.empty() && std::ranges::none_of(plan.keys, &JoinKey::null_matches);
  return has_only_key && !join->clause().single_match && join->clause().condition.is_deterministic() ? join : nullptr;
}

/// A key is computed before all joins. It must not fail for a row that they would drop, and must be NULL for one that they pad.
bool StarShape::may_compute_early(const Expression& value, std::uint32_t parent) const {
  if (value.is_column()) return true;
  if (!value.is_guarded()) return !inputs_[parent].is_outer;
  return parent == 0 && std::all_of(inputs_.begin() + 1, inputs_.end(), std::mem_fn(&Input::is_outer));
}

bool StarShape::add(const Join& join) {
  const JoinClause& clause = join.clause();
  const Relation& left = clause.side(kLeftSide);
  if (joins_.empty()) inputs_ = {{clause.sides[kLeftSide]}};
  std::vector<Source> sources = joins_.empty() ? mapped(first_columns(left.width()), [](std::uint32_t column) { return Source{0, column}; })
                                               : items_at(results_, selected_columns(left));
  std::vector<JoinKey> keys = join.plan().keys;
  std::ranges::stable_sort(keys, {}, [&](const JoinKey& key) { return text_of_join_key(clause, key); });
  ColumnList read;
  for (const JoinKey& key : keys) add_columns(read, key.values[kLeftSide]);
  const ColumnList parents = as_set(mapped(items_at(sources, read), &Source::input));
  if (parents.size() != 1) return false;

  Input added{.relation = clause.sides[kRightSide], .parent = parents.front(), .is_outer = clause.type == JoinType::Left};
  for (const JoinKey& key : keys) {
    if (!may_compute_early(key.values[kLeftSide], added.parent)) return false;
    const Expression of_parent = rows::renumber(key.values[kLeftSide], mapped(sources, &Source::column));
    added.parent_key.push_back(as_value_of(*inputs_[added.parent].relation, of_parent));
    added.key.push_back(as_value_of(*added.relation, key.values[kRightSide]));
  }
  for (const std::uint32_t column : first_columns(added.relation->width()))
    sources.push_back({static_cast<std::uint32_t>(inputs_.size()), column});
  results_ = items_at(sources, join.results());
  inputs_.push_back(std::move(added));
  joins_.push_back(&join);
  return true;
}

/// A choice applies to all joins with its key, so the key includes what the script contributes to the choice.
std::string StarShape::key() const {
  std::string text;
  for (const Join* join : joins_) {
    const JoinClause& clause = join->clause();
    text += sorted_join_keys(clause, join->plan());
    for (const bool trait : {clause.type == JoinType::Left, clause.is_broadcast, join->properties().append_only()})
      text += trait ? '+' : '-';
  }
  return PlanChoices::key_of(PlanChoices::kStar, text);
}

/// Gives the first input the key of this join, and puts all keys that equal it into the same order.
StarShape::Distribution StarShape::align_keys(std::vector<Input>& inputs, std::size_t join) {
  if (inputs[join + 1].parent != 0) return {};
  inputs.front().key = inputs[join + 1].parent_key;
  Distribution distribution;
  for (Input& input : std::span(inputs).subspan(1)) {
    Expressions values = input.parent_key;
    const ColumnList order = find_or_append(values, inputs[input.parent].key);
    const bool has_parents_key = order.size() == input.key.size() && as_set(order) == first_columns(order.size());
    const bool is_partitioned = has_parents_key && (input.parent == 0 || distribution[input.parent - 1] == kPartitioned);
    distribution += is_partitioned ? kPartitioned : kBroadcast;
    if (!is_partitioned) continue;
    input.key = items_at(input.key, order);
    input.parent_key = items_at(input.parent_key, order);
  }
  return distribution[join] == kPartitioned ? distribution : Distribution();
}

StarShape::Distribution StarShape::partitioned_as(std::size_t join) const {
  std::vector<Input> inputs = inputs_;
  return align_keys(inputs, join);
}

RelationPtr StarShape::relation(const Distribution& distribution) const {
  std::vector<Input> inputs = inputs_;
  const std::size_t partitioning = distribution.find(kPartitioned);
  if (partitioning >= joins() || align_keys(inputs, partitioning) != distribution) return nullptr;

  StarJoin::Spec spec{{{.key = {}, .time_to_live = joins_.front()->plan().retention[kLeftSide].time_to_live}}, ColumnList(results_.size())};
  for (std::size_t join = 0; join < joins(); ++join) {
    spec.links.push_back({.key = {},
                          .parent = inputs[join + 1].parent,
                          .is_outer = inputs[join + 1].is_outer,
                          .is_broadcast = distribution[join] == kBroadcast,
                          .time_to_live = joins_[join]->plan().retention[kRightSide].time_to_live});
  }
  // Updating inputs with the same key often change together, as the aggregates of one stream do.
  const auto updates_key = [&](std::uint32_t i) { return !spec.links[i].is_broadcast && !inputs[i].relation->properties().append_only(); };
  spec.consolidates = std::ranges::count_if(first_columns(inputs.size()), updates_key) > 2;

  Relations projections;
  std::uint32_t first_column = 0;
  for (std::uint32_t number = 0; number < inputs.size(); ++number) {
    const RelationPtr& input = inputs[number].relation;
    rows::StarLink& link = spec.links[number];
    Expressions values;
    for (std::size_t i = 0; i < results_.size(); ++i) {
      if (results_[i].input == number) spec.results[i] = first_column + find_or_append(values, {input->column(results_[i].column)}).front();
    }
    if (number == 0 && spec.consolidates) find_or_append(values, inputs.front().key);
    link.results = values.size();
    for (std::size_t child = number + 1; child < inputs.size(); ++child) {
      if (inputs[child].parent == number && spec.links[child].is_broadcast)
        spec.links[child].parent_key = find_or_append(values, inputs[child].parent_key);
    }
    link.stored = values.size();
    link.key = find_or_append(values, inputs[number].key);
    if (number > 0 && !link.is_broadcast) link.parent_key = spec.links[link.parent].key;
    projections.push_back(values == input->all_columns() ? input : projected(input, values, {}, input->location()));
    first_column += static_cast<std::uint32_t>(values.size());
  }
  return std::make_shared<StarJoin>(std::move(projections), std::move(spec), *joins_.back());
}

}  // namespace weir::sql
