#include <weir/rows/evaluation_plan.hpp>

#include <algorithm>
#include <map>
#include <tuple>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include <weir/rows/function.hpp>
#include <weir/rows/type_rules.hpp>

namespace weir::rows {
namespace {

bool is_lazy_call(const Expression& call) {
  return call.is_call("CASE") || call.is_call("AND") || call.is_call("OR") || call.is_call("COALESCE");
}

bool is_path_to_column(const Expression& expression) {
  return expression.is_column() || (expression.is_call("FIELD") && is_path_to_column(expression.argument(0)));
}

class EvaluationPlanner {
 public:
  using Slot = EvaluationPlan::Slot;
  using GuardId = EvaluationPlan::GuardId;
  using Step = EvaluationPlan::Step;
  using Test = EvaluationPlan::Guard::Test;

  void filter(const Expression& condition) {
    GuardId guard = 0;
    for (const Expression& conjunct : conjuncts_of(condition)) guard = guard_of(guard, plan_value(conjunct, guard), Test::True);
    find_rows(guard);
    plan_.steps.push_back({.kind = Step::Kind::Narrow, .guard = guard});
    // A value that was computed for all remaining rows needs no guard from here on.
    std::vector<bool> covers(plan_.guards.size());
    for (; guard != 0; guard = plan_.guards[guard].within) covers[guard] = true;
    for (auto& [expression, places] : planned_) {
      for (Planned& placed : places) placed.guard = covers[placed.guard] ? 0 : placed.guard;
    }
    guard_ids_.clear();
  }

  EvaluationPlan finish(const Expressions& results) && {
    for (const Expression& result : results) note_unconditional(result);
    for (const Expression& result : results) plan_.outputs.push_back({plan_value(result, 0), result.type()});
    plan_.steps.insert(plan_.steps.begin(), paths_.begin(), paths_.end());
    note_last_reads();
    return std::move(plan_);
  }

 private:
  /// A subexpression of every branch of a long CASE is planned once per branch. Only its latest instances are likely to cover the next one.
  static constexpr std::size_t kInstancesTried = 4;

  struct Planned {
    GuardId guard;
    Slot slot;
  };

  /// Subexpressions that all rows need are computed once for all rows, even if a CASE uses them first.
  void note_unconditional(const Expression& expression) {
    if (!expression.is_guarded() || !expression.is_call()) return;
    if (expression.is_deterministic() && !unconditional_.insert(expression).second) return;
    if (is_lazy_call(expression)) return note_unconditional(expression.argument(0));
    for (const Expression& argument : expression.arguments()) note_unconditional(argument);
  }

  Slot plan_value(const Expression& expression, GuardId guard) {
    if (!expression.is_guarded() || unconditional_.contains(expression)) guard = 0;
    const bool reusable = expression.is_deterministic() || expression.function().varies == Function::Varies::ByTime;
    if (!reusable) return compute(expression, guard);
    const std::span<const Planned> places = planned_[expression];
    for (const Planned& placed : places.last(std::min(places.size(), kInstancesTried))) {
      if (lies_within(guard, placed.guard)) return placed.slot;
    }
    const Slot slot = compute(expression, guard);
    planned_[expression].push_back({guard, slot});
    return slot;
  }

  Slot compute(const Expression& expression, GuardId guard) {
    if (expression.is_constant()) return new_slot(share(expression.value().repeated(expression.type(), 1)));
    if (expression.is_call("CAST") && keeps_entries(expression.argument(0).type(), expression.type())) {
      return plan_value(expression.argument(0), guard);
    }
    Step step{.kind = Step::Kind::Column, .call = expression};
    if (expression.is_call("FIELD")) {
      step.kind = Step::Kind::Field;
      step.operands = {plan_value(expression.argument(0), guard)};
      const auto index = static_cast<std::size_t>(expression.argument(1).value().integer());
      if (const VectorPtr constant = plan_.constants[step.operands[0]]) return new_slot(constant->children()[index]);
    } else if (expression.is_call()) {
      step.kind = Step::Kind::Call;
      step.operands = plan_arguments(expression, guard);
      if (expression.function().cost == Function::Cost::Guarded) step.guard = guard;
      find_rows(step.guard);
    }
    const Slot slot = step.result = new_slot(nullptr);
    (is_path_to_column(expression) ? paths_ : plan_.steps).push_back(std::move(step));
    return slot;
  }

  std::vector<Slot> plan_arguments(const Expression& call, GuardId guard) {
    const Expressions& arguments = call.arguments();
    if (call.is_call("IN"))
      return {plan_value(arguments.front(), guard)};  // its kernel keeps the list, which may have thousands of constants
    const bool guards = is_lazy_call(call) && call.is_guarded();
    const Test goes_on = call.is_call("AND") ? Test::NotFalse : call.is_call("COALESCE") ? Test::Null : Test::NotTrue;
    std::vector<Slot> slots;
    for (std::size_t i = 0; i < arguments.size(); ++i) {
      const Slot slot = slots.emplace_back(plan_value(arguments[i], guard));
      if (!guards || i + 1 == arguments.size()) continue;
      if (call.is_call("CASE")) slots.push_back(plan_value(arguments[++i], guard_of(guard, slot, Test::True)));
      guard = guard_of(guard, slot, goes_on);
    }
    return slots;
  }

  Slot new_slot(VectorPtr constant) {
    plan_.constants.push_back(std::move(constant));
    return static_cast<Slot>(plan_.constants.size() - 1);
  }

  GuardId guard_of(GuardId within, Slot tested, Test test) {
    const auto [entry, added] = guard_ids_.try_emplace({within, tested, test}, static_cast<GuardId>(plan_.guards.size()));
    if (added) plan_.guards.push_back({within, tested, test});
    return entry->second;
  }

  bool lies_within(GuardId guard, GuardId other) const {
    while (other != 0 && guard > other) guard = plan_.guards[guard].within;
    return other == 0 || guard == other;
  }

  /// Adds the steps that compute the rows of a guard, unless they already exist.
  void find_rows(GuardId guard) {
    found_.resize(plan_.guards.size());
    const auto first = static_cast<std::ptrdiff_t>(plan_.steps.size());
    for (; guard != 0 && !found_[guard]; guard = plan_.guards[guard].within) {
      found_[guard] = true;
      plan_.steps.push_back({.kind = Step::Kind::Guard, .operands = {plan_.guards[guard].tested}, .guard = guard});
    }
    std::reverse(plan_.steps.begin() + first, plan_.steps.end());
  }

  void note_last_reads() {
    std::vector<bool> needed(plan_.constants.size());
    for (const EvaluationPlan::Output& output : plan_.outputs) needed[output.slot] = true;
    for (auto step = plan_.steps.rbegin(); step != plan_.steps.rend(); ++step) {
      if (step->kind == Step::Kind::Narrow) {
        for (Slot slot = 0; slot < needed.size(); ++slot) {
          if (needed[slot] && !plan_.constants[slot]) step->operands.push_back(slot);
        }
      } else if (step->kind != Step::Kind::Guard) {
        needed[step->result] = false;
      }
      for (const Slot slot : step->operands) {
        if (!needed[slot] && !plan_.constants[slot]) step->last_read.push_back(slot);
        needed[slot] = true;
      }
    }
  }

  EvaluationPlan plan_;
  std::vector<Step> paths_;  // columns and their fields come first, so that Narrow gathers a field and not its whole ROW
  std::unordered_map<Expression, std::vector<Planned>, Expression::Hash> planned_;
  std::unordered_set<Expression, Expression::Hash> unconditional_;
  std::map<std::tuple<GuardId, Slot, Test>, GuardId> guard_ids_;
  std::vector<bool> found_;
};

}  // namespace

EvaluationPlan plan_evaluation(const Expression* condition, const Expressions& results) {
  EvaluationPlanner planner;
  if (condition != nullptr) planner.filter(*condition);
  return std::move(planner).finish(results);
}

}  // namespace weir::rows
