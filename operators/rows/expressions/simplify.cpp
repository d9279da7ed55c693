#include <weir/rows/simplify.hpp>

#include <algorithm>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include <weir/rows/calls.hpp>
#include <weir/rows/operator_tables.hpp>

namespace weir::rows {
namespace {

using ExpressionSet = std::unordered_set<Expression, Expression::Hash>;

/// Binding these calls again removes unreachable branches. It needs no session, since their arguments are already cast.
bool simplifies_by_binding(const Expression& call) {
  const std::string_view name = call.name();
  return name == "AND" || name == "OR" || name == "NOT" || name == "CASE" || name == "COALESCE" || name == "FIELD";
}

bool propagates_nulls(const Expression& expression) {
  return expression.is_call() && expression.function().nulls == Function::Nulls::Propagate;
}

class Simplifier {
 public:
  explicit Simplifier(std::span<const Expression> assumptions) {
    for (const Expression& assumption : assumptions) {
      for (const Expression& conjunct : conjuncts_of(assumption)) {
        if (conjunct.is_deterministic() && !conjunct.is_constant()) learn(conjunct);
      }
    }
  }

  Expression simplified(const Expression& expression) {
    if (!expression.is_call()) return expression;
    if (const auto done = done_.find(expression); done != done_.end() && done->first.type() == expression.type()) return done->second;
    Expression result = simplified_call(expression);
    done_.emplace(expression, result);
    return result;
  }

 private:
  Expression simplified_call(const Expression& expression) {
    Expressions arguments;
    arguments.reserve(expression.arguments().size());
    for (const Expression& argument : expression.arguments()) arguments.push_back(simplified(argument));
    if (simplifies_by_binding(expression)) {
      return decided(cast_to(make_call(expression.name(), std::move(arguments), {}), expression.type(), {}));
    }
    if (propagates_nulls(expression) && std::ranges::any_of(arguments, &Expression::is_null)) return null_of(expression.type());
    return decided(folded(expression.with_arguments(std::move(arguments))));
  }

  void learn(const Expression& assumption) {
    known_.emplace(assumption, boolean_of(true));
    known_.emplace(negation_of(assumption), boolean_of(false));
    learn_not_null(assumption);
    for (std::size_t side = 0; side < 2 && assumption.is_call("="); ++side) {
      const Expression& value = assumption.argument(side);
      const Expression& constant = assumption.argument(1 - side);
      if (constant.is_constant() && !value.type().is_real() && !value.type().is_nested()) {
        known_.emplace(value, Expression::constant(constant.value(), value.type()));
      }
    }
  }

  void learn_not_null(const Expression& value) {
    if (!propagates_nulls(value)) return;
    for (const Expression& argument : value.arguments()) {
      if (argument.is_constant()) continue;
      known_.emplace(is_null(argument), boolean_of(false));
      learn_not_null(argument);
    }
  }

  /// Assumptions are applied only to conditions. A column stays a column, since its keys and time attributes would otherwise be lost.
  Expression decided(const Expression& expression) const {
    if (known_.empty() || !expression.is_call() || expression.type().id != TypeId::Boolean) return expression;
    if (const auto known = known_.find(expression); known != known_.end()) return known->second;
    Expressions arguments = expression.arguments();
    for (Expression& argument : arguments) {
      if (const auto known = known_.find(argument); known != known_.end()) argument = known->second;
    }
    if (!std::ranges::all_of(arguments, &Expression::is_constant)) return expression;
    const Expression value = folded(expression.with_arguments(std::move(arguments)));
    return value.is_constant() ? value : expression;
  }

  std::unordered_map<Expression, Expression, Expression::Hash> known_;  // constants
  std::unordered_map<Expression, Expression, Expression::Hash> done_;   // a cache, since NULLIF and BETWEEN use an argument twice
};

/// Rewrites (a AND b) OR (a AND c) to a AND (b OR c). A conjunct that may fail stays after the conjuncts that guard it.
Expression with_common_conjuncts_outside(const Expression& alternatives) {
  Expressions common = conjuncts_of(alternatives.argument(0));
  std::erase_if(common, [](const Expression& conjunct) { return conjunct.is_guarded() || !conjunct.is_deterministic(); });
  for (const Expression& arm : alternatives.arguments()) {
    if (common.empty()) return alternatives;
    const Expressions conjuncts = conjuncts_of(arm);
    const ExpressionSet present(conjuncts.begin(), conjuncts.end());
    std::erase_if(common, [&](const Expression& conjunct) { return !present.contains(conjunct); });
  }
  const ExpressionSet outside(common.begin(), common.end());
  Expressions arms;
  for (const Expression& arm : alternatives.arguments()) {
    Expressions rest = conjuncts_of(arm);
    std::erase_if(rest, [&](const Expression& conjunct) { return outside.contains(conjunct); });
    arms.push_back(all_of(std::move(rest)));
  }
  common.push_back(any_of(std::move(arms)));
  return all_of(std::move(common));
}

Expression as_filter(const Expression& condition) {
  if (condition.is_null()) return boolean_of(false);
  if (condition.is_call("IS TRUE")) return as_filter(condition.argument(0));
  if (!condition.is_call("AND") && !condition.is_call("OR")) return condition;
  Expressions parts;
  for (const Expression& part : condition.arguments()) parts.push_back(as_filter(part));
  const Expression joined = make_call(condition.name(), std::move(parts), {});
  return joined.is_call("OR") ? with_common_conjuncts_outside(joined) : joined;
}

}  // namespace

Expression simplify(const Expression& expression) { return simplify(expression, {}); }
Expression simplify(const Expression& expression, std::span<const Expression> assumptions) {
  return Simplifier(assumptions).simplified(expression);
}
Expression simplify_condition(const Expression& condition) { return as_filter(simplify(condition)); }

bool rejects_nulls(const Expression& condition, std::uint32_t first, std::uint32_t end) {
  const Expression of_nulls = rewrite(condition, [&](const Expression& part) -> std::optional<Expression> {
    if (part.is_column() && part.index() >= first && part.index() < end) return null_of(part.type());
    return std::nullopt;
  });
  return simplify_condition(of_nulls).is_false();
}

}  // namespace weir::rows
