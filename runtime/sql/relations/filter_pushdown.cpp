#include <weir/sql/filter_pushdown.hpp>

#include <unordered_set>

#include <weir/rows/calls.hpp>
#include <weir/rows/simplify.hpp>
#include <weir/sql/calc.hpp>

namespace weir::sql {
namespace {

constexpr std::size_t kMostPushes = 20'000;  // moves of one conjunct by one step; beyond this limit filters stay where they are

/// Returns the conjuncts of all conditions in order, without duplicates.
Expressions flat_conjuncts(const Expressions& conditions) {
  Expressions flat;
  std::unordered_set<Expression, Expression::Hash> seen;
  for (const Expression& condition : conditions) {
    for (const Expression& conjunct : rows::conjuncts_of(condition)) {
      if (seen.insert(conjunct).second) flat.push_back(conjunct);
    }
  }
  return flat;
}

RelationPtr under_filter(const RelationPtr& input, Expressions conjuncts, const Location& location) {
  if (conjuncts.empty()) return input;
  return std::make_shared<Calc>(input, Calc::Spec{rows::all_of(std::move(conjuncts)), input->all_columns(), {}}, location);
}

/// Rebuilds the plan from the sinks down, carrying the conjuncts that have not found their final position. Each relation absorbs them,
/// passes them to its inputs, or leaves them in a Calc above itself.
class FilterPusher {
 public:
  explicit FilterPusher(LogicalPlan& plan) : readers_(readers_of(plan.sinks)), owners_(plan.owners) {}

  /// Returns the relation filtered by all conditions, with the filters pushed down.
  RelationPtr filter(const RelationPtr& relation, const Expressions& conditions) {
    Expressions conjuncts = flat_conjuncts(conditions);
    const auto readers = readers_.find(relation.get());
    const bool shared = readers != readers_.end() && readers->second.size() > 1;
    if (!conjuncts.empty() && !shared) {
      pushes_ += conjuncts.size();
      if (pushes_ <= kMostPushes) return push_into(relation, std::move(conjuncts));
    }
    auto done = done_.find(relation);
    if (done == done_.end()) done = done_.emplace(relation, push_into(relation, {})).first;
    return under_filter(done->second, std::move(conjuncts), relation->location());
  }

 private:
  RelationPtr push_into(const RelationPtr& relation, Expressions conjuncts) {
    const auto* calc = dynamic_cast<const Calc*>(relation.get());
    RelationPtr result = calc != nullptr ? push_into_calc(*calc, conjuncts) : push_into_other(relation, std::move(conjuncts));
    if (const auto owner = owners_.find(relation); owner != owners_.end()) claim(owners_, result, owner->second);
    return result;
  }

  RelationPtr push_into_calc(const Calc& calc, const Expressions& conjuncts) {
    Expressions below;
    Expressions within;
    Expressions above;
    for (const Expression& own : rows::conjuncts_of(calc.condition())) (own.is_deterministic() ? below : within).push_back(own);
    for (const Expression& conjunct : conjuncts) {
      const std::vector<InputFilter> moved = calc.filters_below(conjunct);
      if (moved.empty()) above.push_back(conjunct);
      else below.push_back(moved.front().condition);
    }
    const Calc::Spec spec{rows::all_of(std::move(within)), calc.results(), calc.spec().names};
    return under_filter(std::make_shared<Calc>(filter(calc.inputs().front(), below), spec, calc.location()), std::move(above),
                        calc.location());
  }

  RelationPtr push_into_other(RelationPtr relation, Expressions conjuncts) {
    if (std::optional<Absorbed> absorbed = conjuncts.empty() ? std::nullopt : relation->absorb(conjuncts)) {
      if (const auto owner = owners_.find(relation); owner != owners_.end()) claim(owners_, absorbed->relation, owner->second);
      relation = std::move(absorbed->relation);
      conjuncts = std::move(absorbed->rest);
      if (const auto* calc = dynamic_cast<const Calc*>(relation.get())) return push_into_calc(*calc, conjuncts);
    }
    std::vector<Expressions> below(relation->inputs().size());
    Expressions above;
    for (const Expression& conjunct : conjuncts) {
      const std::vector<InputFilter> moved = relation->filters_below(conjunct);
      if (moved.empty()) above.push_back(conjunct);
      for (const InputFilter& one : moved) below[one.input].push_back(one.condition);
    }
    Relations inputs;
    for (std::size_t i = 0; i < below.size(); ++i) inputs.push_back(filter(relation->inputs()[i], below[i]));
    return under_filter(with_inputs(*relation, inputs), std::move(above), relation->location());
  }

  Readers readers_;  // in the plan before this pass
  Owners& owners_;
  std::map<RelationPtr, RelationPtr> done_;  // the result for each relation without filters from above
  std::size_t pushes_ = 0;
};

}  // namespace

void push_filters(LogicalPlan& plan) {
  FilterPusher pusher(plan);
  plan.sinks = mapped(plan.sinks, [&](const RelationPtr& sink) { return pusher.filter(sink, {}); });
}

}  // namespace weir::sql
