#include <weir/sql/query_parameters.hpp>

#include <algorithm>
#include <span>

#include <weir/sql/postgres_types.hpp>
#include <weir/sql/type_names.hpp>

namespace weir::sql {

Expression QueryParameters::bind(Node condition) {
  replace_values(condition);
  return bind_condition(condition, *this, context_, "WHERE");
}

const QueryParameter* QueryParameters::find(const Expression& value) const {
  return value.is_column() && value.index() >= width_ ? &parameters_.at(value.index() - width_) : nullptr;
}

/// A parameter's node is a name without a path, which the parser never creates.
syntax::Expr QueryParameters::add(const Node& tested, QueryParameter parameter) {
  parameter.type = bind_expression(tested, scope_, context_).type();
  parameters_.push_back(std::move(parameter));
  return {.kind = Node::Kind::Name, .location = tested.location, .text = std::to_string(parameters_.size() - 1)};
}

std::optional<Expression> QueryParameters::intercept(const Node& node) {
  if (node.kind != Node::Kind::Name || !node.path.empty()) return scope_.intercept(node);
  const std::size_t index = std::stoul(node.text);
  return Expression::column(static_cast<std::uint32_t>(width_ + index), parameters_.at(index).type);
}

/// A literal that is not replaced stays a constant, and the plan then serves only queries with the same one.
void QueryParameters::replace_values(Node& condition) {
  if (condition.kind != Node::Kind::Call || !condition.path.empty()) return;
  const std::span<Node> operands = condition.arguments;
  const bool compares = rows::comparison_test(condition.text).has_value();
  if (condition.is_call("AND") || condition.is_call("OR") || condition.is_call("NOT")) {
    for (Node& operand : operands) replace_values(operand);
  } else if (condition.is_call("= ANY") || condition.is_call("<> ALL")) {
    replace_list(condition, elements_in(operands[1]));
  } else if (condition.is_call("IN") && !operands[0].is_call("ROW")) {
    replace_list(condition, mapped(operands.subspan(1), [&](const Node& value) { return value_in(value); }));
  } else if (compares && value_in(operands[0])) {
    replace_operand(operands[1], operands[0]);
  } else if (compares || condition.is_call("IN") || condition.is_call("BETWEEN") || (condition.is_call("LIKE") && operands.size() == 2)) {
    for (Node& value : operands.subspan(1)) replace_operand(operands[0], value);
  }
}

void QueryParameters::replace_operand(const Node& tested, Node& value) {
  constexpr std::size_t kMaxComparedColumns = 32;  // of a row; each adds a level to the tests
  if (tested.is_call("ROW")) {
    if (!value.is_call("ROW") || value.arguments.size() != tested.arguments.size() || value.arguments.size() > kMaxComparedColumns) return;
    for (std::size_t i = 0; i < value.arguments.size(); ++i) replace_operand(tested.arguments[i], value.arguments[i]);
  } else if (const std::optional<DirectValue> found = value_in(value); found && !value_in(tested)) {
    value = add(tested, {.values = {*found}});
  }
}

/// The whole list becomes one parameter, since the shape does not determine the length of an array.
void QueryParameters::replace_list(Node& call, const Values& values) {
  QueryParameter list{.values = {}, .is_list = true};
  for (const std::optional<DirectValue>& value : values) {
    if (!value) return;
    list.values.push_back(*value);
  }
  call.text = call.is_call("<> ALL") ? "<>" : "=";
  call.arguments.resize(2);
  call.arguments[1] = add(call.arguments[0], std::move(list));
}

QueryParameters::Values QueryParameters::elements_in(const Node& array) const {
  if (array.is_call("ARRAY")) return mapped(array.arguments, [&](const Node& element) { return value_in(element); });
  const bool is_cast = array.is_call("CAST") && array.type->name == "ARRAY";
  const Node& inner = is_cast ? array.arguments.front() : array;
  const syntax::TypeName* cast = is_cast ? &array.type->children.front() : nullptr;
  if (inner.is_call("ARRAY")) return mapped(inner.arguments, [&](const Node& element) { return literal_in(element, cast); });
  std::optional<DirectValue> value = literal_in(inner, cast);
  if (value) value->is_array = true;
  return {value};
}

std::optional<rows::TypeId> QueryParameters::cast_type_of(const syntax::TypeName& name) const {
  using enum rows::TypeId;
  const rows::DataType type = type_of(name);
  const bool is_known = type.is_integer() || type.id == VarChar || type.id == Date || type.id == Double || type.id == Boolean ||
                        (type.is_timestamp() && type.precision >= 6) || (type.id == Decimal && context_.dialect == Dialect::Postgres);
  return is_known && !is_tagged(type) ? std::optional(type.id) : std::nullopt;
}

std::optional<DirectValue> QueryParameters::literal_in(const Node& value, const syntax::TypeName* cast) const {
  const auto type = cast != nullptr ? cast_type_of(*cast) : rows::TypeId::Null;
  if (value.location.script == nullptr) return std::nullopt;
  const std::string_view written =
      std::string_view(value.location.script->text())
          .substr(value.location.begin, value.location.end - value.location.begin);  // JDBC puts literals in parentheses
  const std::size_t begin = value.location.begin + written.find_first_not_of('(');
  const std::size_t end = value.location.begin + written.find_last_not_of(')') + 1;
  const auto literal = std::ranges::lower_bound(literals_, end, {}, &QueryLiteral::end);
  if (!type || !value.arguments.empty() || literal == literals_.end() || literal->end != end) return std::nullopt;
  const bool is_typed = value.kind == Node::Kind::Typed && value.type.get() == cast && value.text == literal->text;
  if (value.kind == Node::Kind::Name || (!is_typed && literal->begin != begin)) return std::nullopt;
  DirectValue found{static_cast<std::uint32_t>(literal - literals_.begin()), static_cast<std::uint32_t>(*type)};
  if (cast != nullptr) found.cast_numbers = cast->numbers;
  return found;
}

std::optional<DirectValue> QueryParameters::value_in(const Node& value) const {
  if (value.kind == Node::Kind::Boolean) return DirectValue{.boolean = value.text == "TRUE"};
  return literal_in(value.is_call("CAST") ? value.arguments.front() : value, value.type.get());
}

}  // namespace weir::sql
