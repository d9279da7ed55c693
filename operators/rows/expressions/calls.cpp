#include <weir/rows/calls.hpp>

#include <algorithm>
#include <unordered_map>
#include <utility>

#include <weir/rows/characters.hpp>
#include <weir/rows/evaluator.hpp>
#include <weir/rows/json_writer.hpp>
#include <weir/rows/operator_tables.hpp>
#include <weir/rows/user_call.hpp>

namespace weir::rows {
namespace {

const std::unordered_map<std::string_view, const Function*>& functions_by_name() {
  static const auto kFunctions = [] {
    std::unordered_map<std::string_view, const Function*> functions;
    for (const auto family : {logic_operators(), choice_operators(), comparison_operators(), arithmetic_operators(), nested_operators(),
                              cast_operators(), named_functions()}) {
      for (const Function& function : family) functions.emplace(function.name, &function);
    }
    return functions;
  }();
  return kFunctions;
}

}  // namespace

const Function* find_function(std::string_view name) {
  const auto found = functions_by_name().find(name);
  return found == functions_by_name().end() ? nullptr : found->second;
}

std::vector<std::string> function_names() {
  std::vector<std::string> names;
  for (const auto& entry : functions_by_name()) names.emplace_back(entry.first);
  std::ranges::sort(names);
  return names;
}

Expression make_call(std::string_view name, Expressions arguments, const Session& session, const std::optional<DataType>& returning) {
  const Function* const function = find_function(name);
  if (function == nullptr) throw CallError("there is no function " + std::string(name));
  Call call(*function, std::move(arguments), session, returning);
  const Expression bound = function->bind(call);
  if (bound.is_call() && &bound.function() == function) function->kernel(bound);  // rejects invalid constant arguments now
  return folded(bound);
}

Expression folded(const Expression& expression) {
  if (builds_json(expression)) return expression;  // an enclosing JSON call would treat a constant as a string
  if (!expression.is_call() || expression.has_columns() || !expression.is_deterministic()) return expression;
  if (calls_user_function(expression)) return expression;  // all nodes must derive the same plan, whatever user code returns
  try {
    return Expression::constant(value_of(expression), expression.type().not_null());
  } catch (const CallError&) {
    throw;
  } catch (const PermanentFailure&) {
    return expression;  // possibly no row will ever reach it
  }
}

Expression null_of(const DataType& type) { return Expression::constant({}, type); }
Expression boolean_of(bool value) { return integer_of(value ? 1 : 0, TypeId::Boolean); }
Expression integer_of(std::int64_t value, TypeId type) {
  const bool timestamp = type == TypeId::Timestamp || type == TypeId::TimestampLtz;
  return Expression::constant(Datum::of_integer(value), DataType::of(type, timestamp ? kMillisPrecision : 0).not_null());
}

Expression text_of(std::string_view value) {
  return Expression::constant(Datum::of_text(value), DataType::of(TypeId::Char, static_cast<int>(characters::count(value))).not_null());
}

Expression all_of(Expressions conditions) { return make_call("AND", std::move(conditions), {}); }
Expression any_of(Expressions conditions) { return make_call("OR", std::move(conditions), {}); }
Expression negation_of(const Expression& condition) { return make_call("NOT", {condition}, {}); }
Expression is_null(const Expression& value) { return make_call("IS NULL", {value}, {}); }
Expression is_not_null(const Expression& value) { return negation_of(is_null(value)); }
Expression is_true(const Expression& condition) { return make_call("IS TRUE", {condition}, {}); }
Expression equals(const Expression& a, const Expression& b, const Session& session) { return make_call("=", {a, b}, session); }

Expression if_else(const Expression& condition, const Expression& then, const Expression& otherwise, const Session& session) {
  return make_call("CASE", {condition, then, otherwise}, session);
}

Expression field_of(const Expression& row, std::size_t index) {
  return make_call("FIELD", {row, integer_of(static_cast<std::int64_t>(index))}, {});
}

}  // namespace weir::rows
