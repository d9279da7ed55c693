// AND, OR, NOT and IS, over TRUE, FALSE and NULL.
#include <algorithm>
#include <array>
#include <unordered_set>
#include <utility>

#include <weir/rows/calls.hpp>
#include <weir/rows/operator_tables.hpp>

namespace weir::rows {
namespace {

/// Three-valued AND and OR: the result is `decisive` if any operand is, otherwise NULL if any operand is, and otherwise the other value.
Vector connect_conditions(const Operands& in, std::uint8_t decisive) {
  const std::size_t size = in.size();
  Vector result = in.result();
  std::uint8_t* __restrict const decided = result.edit<std::uint8_t>().data();
  const std::uint8_t other = decisive ^ 1;
  for (std::size_t i = 0; i < in.count(); ++i) {
    const VectorPtr operand = in.expanded(i);
    const std::uint8_t* const values = operand->values<std::uint8_t>().data();
    if (!operand->has_nulls()) {
      for (std::size_t row = 0; row < size; ++row) decided[row] |= values[row] ^ other;
      continue;
    }
    const std::uint8_t* const nulls = operand->nulls().data();
    for (std::size_t row = 0; row < size; ++row) decided[row] |= (values[row] ^ other) & (nulls[row] ^ 1);
    result.add_nulls(*operand);
  }
  if (result.has_nulls()) {
    std::uint8_t* const nulls = result.edit_nulls().data();
    for (std::size_t row = 0; row < size; ++row) nulls[row] &= decided[row] ^ 1;
  }
  for (std::size_t row = 0; row < size; ++row) decided[row] ^= other;
  return result;
}

/// Whether each entry is not NULL and has this value.
Vector has_truth(const Operands& in, std::uint8_t wanted) {
  const std::size_t size = in.size();
  const VectorPtr operand = in.expanded(0);
  Vector result = in.result();
  std::uint8_t* __restrict const out = result.edit<std::uint8_t>().data();
  const std::uint8_t* const values = operand->values<std::uint8_t>().data();
  for (std::size_t row = 0; row < size; ++row) out[row] = values[row] ^ wanted ^ 1;
  const std::span<const std::uint8_t> nulls = operand->nulls();
  for (std::size_t row = 0; row < nulls.size(); ++row) out[row] &= nulls[row] ^ 1;
  return result;
}

Vector flag_nulls(const Operands& in) {
  Vector result = in.result();
  const VectorPtr operand = in.expanded(0);
  std::ranges::copy(operand->nulls(), result.edit<std::uint8_t>().begin());
  return result;
}

Expression bind_connective(Call& call) {
  const bool decisive = call.function().name == "OR";
  Expressions parts;
  std::unordered_set<Expression, Expression::Hash> seen;
  bool decided = false;
  for (std::size_t i = 0; i < call.size(); ++i) {
    walk(call.take(i, TypeId::Boolean)[i], [&](const Expression& part) {
      if (part.is_call(call.function().name)) return true;
      if (part.is_true() || part.is_false()) decided = decided || part.is_true() == decisive;
      else if (!part.is_deterministic() || seen.insert(part).second) parts.push_back(part);
      return false;
    });
  }
  if (decided || parts.empty()) return boolean_of(decided == decisive);
  if (parts.size() == 1) return parts.front();
  return plain_call(call.function(), std::move(parts), DataType::of(TypeId::Boolean));
}

/// Returns the negated comparison, or an empty string for other calls. Like Flink, Weir negates comparisons although NaN makes both FALSE.
std::string_view opposite_comparison(const Expression& condition) {
  if (!condition.is_call()) return {};
  const std::string_view name = condition.name();
  if (name == "=" || name == "<>") return name == "=" ? "<>" : "=";
  return name == "<" ? ">=" : name == "<=" ? ">" : name == ">" ? "<=" : name == ">=" ? "<" : "";
}

Expression bind_not(Call& call) {
  const Expression& condition = call.takes({TypeId::Boolean})[0];
  if (condition.is_call("NOT")) return condition.argument(0);
  if (condition.is_call("AND") || condition.is_call("OR")) {
    Expressions negations;
    for (const Expression& part : condition.arguments()) negations.push_back(negation_of(part));
    return make_call(condition.is_call("AND") ? "OR" : "AND", std::move(negations), {});
  }
  const std::string_view opposite = opposite_comparison(condition);
  if (!opposite.empty()) return plain_call(*find_function(opposite), condition.arguments(), condition.type());
  return plain_call(call.function(), {condition}, condition.type());
}

Expression bind_test(Call& call) {
  if (call.function().name == "IS NULL") call.count(1, 1);
  else call.takes({TypeId::Boolean});
  return Expression::call(call.function(), {call[0]}, DataType::of(TypeId::Boolean).not_null());
}

constexpr Function logic_operator(std::string_view name, Expression (*bind)(Call&), KernelPtr (*kernel)(const Expression&)) {
  return {.name = name,
          .bind = bind,
          .kernel = kernel,
          .nulls = name == "NOT" ? Function::Nulls::Propagate : Function::Nulls::Seen,
          .cost = Function::Cost::Cheap};
}

KernelPtr connective_kernel(const Expression& call) {
  if (call.is_call("OR")) return kernel_of([](const Operands& in) { return connect_conditions(in, 1); });
  return kernel_of([](const Operands& in) { return connect_conditions(in, 0); });
}

KernelPtr truth_kernel(const Expression& call) {
  if (call.is_call("IS NULL")) return kernel_of(&flag_nulls);
  if (call.is_call("IS TRUE")) return kernel_of([](const Operands& in) { return has_truth(in, 1); });
  return kernel_of([](const Operands& in) { return has_truth(in, 0); });
}

constexpr std::array kLogicOperators = {
    logic_operator("AND", &bind_connective, &connective_kernel),
    logic_operator("OR", &bind_connective, &connective_kernel),
    logic_operator("NOT", &bind_not, &truth_kernel),
    logic_operator("IS NULL", &bind_test, &truth_kernel),
    logic_operator("IS TRUE", &bind_test, &truth_kernel),
    logic_operator("IS FALSE", &bind_test, &truth_kernel),
};

}  // namespace

std::span<const Function> logic_operators() { return kLogicOperators; }

}  // namespace weir::rows
