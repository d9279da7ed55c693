#include <weir/sql/postgres_calls.hpp>

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include <weir/rows/calls.hpp>
#include <weir/rows/characters.hpp>
#include <weir/rows/type_rules.hpp>
#include <weir/sql/postgres_functions.hpp>
#include <weir/sql/postgres_input.hpp>
#include <weir/sql/postgres_keys.hpp>
#include <weir/sql/type_names.hpp>

namespace weir::sql {
namespace {

using rows::DataType;
using rows::Expression;
using rows::Expressions;
using rows::TypeId;

/// Applies PostgreSQL's implicit casts where Flink's differ: from FLOAT to DOUBLE, and from DATE to TIMESTAMP to TIMESTAMP_LTZ.
void cast_operands(std::string_view name, Expressions& operands, const rows::Session& session) {
  if (!has_operands_of_one_type(name) && !is_arithmetic_operator(name) && name != "CASE" && name != "ARRAY") return;
  const auto has = [&](TypeId id) { return std::ranges::any_of(operands, [&](const Expression& one) { return one.type().id == id; }); };
  const bool has_exact = std::ranges::any_of(operands, [](const Expression& one) { return one.type().is_exact(); });
  const bool widens = has(TypeId::Double) || (has_exact && name != "IN" && (is_comparison_operator(name) || is_arithmetic_operator(name)));
  const bool has_real = has(TypeId::Double) || has(TypeId::Float);
  const bool has_instant = has(TypeId::TimestampLtz);
  const bool has_timestamp = has_instant || has(TypeId::Timestamp);
  for (Expression& operand : operands) {
    if (has_real && operand.type().is_number())
      operand = rows::cast_to(operand, DataType::of(widens ? TypeId::Double : TypeId::Float), session);
    if (has_timestamp && operand.type().id == TypeId::Date) operand = rows::cast_to(operand, DataType::of(TypeId::Timestamp, 0), session);
    if (has_instant && operand.type().id == TypeId::Timestamp) operand = postgres_function("AS INSTANT", {operand}, session);
  }
}

/// Whether a comparison of floating-point numbers could be affected by NaN. Equality with constant numbers stays as it is, for indexes.
bool may_compare_nan(std::string_view name, const Expressions& operands) {
  const auto is_real = [](const Expression& one) { return one.type().is_real() || one.type().id == TypeId::Null; };
  const auto may_be_nan = [](const Expression& one) { return !one.is_constant() || (!one.is_null() && std::isnan(one.value().real())); };
  if (!is_comparison_operator(name) || !std::ranges::all_of(operands, is_real)) return false;
  return (name != "=" && name != "IN") || std::any_of(operands.begin() + 1, operands.end(), may_be_nan);
}

/// Gives string literals the type of the first non-constant operand, or else of the first operand that has a type.
void type_text_constants(std::string_view name, Expressions& arguments, const rows::Session& session) {
  if (name == "CASE OF") {
    for (std::size_t i = 1; i + 1 < arguments.size(); i += 2) arguments[i] = postgres_input(arguments[i], arguments[0].type(), session);
    return;
  }
  const auto has_type = [](const Expression& one) { return !constant_text(one) && one.type().id != TypeId::Null; };
  auto typed = std::ranges::find_if_not(arguments, &Expression::is_constant);
  if (typed == arguments.end()) typed = std::ranges::find_if(arguments, has_type);
  if (typed == arguments.end()) return;
  const DataType type = typed->type();
  if (!has_operands_of_one_type(name) && !(is_arithmetic_operator(name) && type.is_number())) return;
  for (Expression& argument : arguments) argument = postgres_input(argument, type, session);
}

/// Replaces the operands that a call compares by their comparison keys, provided that all of them have one.
void use_comparison_keys(std::string_view name, Expressions& arguments) {
  std::vector<Expression*> compared;
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    const bool is_case_operand = name == "CASE OF" && (i == 0 || (i % 2 == 1 && i + 1 < arguments.size()));
    if ((is_case_operand || is_comparison_operator(name)) && arguments[i].type().id != TypeId::Null) compared.push_back(&arguments[i]);
  }
  if (!std::ranges::all_of(compared, [](const Expression* operand) { return needs_comparison_key(operand->type()); })) return;
  for (Expression* operand : compared) *operand = postgres_comparison_key(*operand);
}

/// Flink's `=` casts both sides to a DECIMAL of at most 38 digits, which can round one of them.
bool equality_rounds(const DataType& a, const DataType& b) {
  return a.is_exact() && b.is_exact() && rows::common_type(a, b).value_or(a).scale < std::max(a.scale, b.scale);
}

/// Whether the first argument equals one of the others. The comparisons of BETWEEN never round.
Expression equals_any_exactly(const Expressions& arguments, const rows::Session& session) {
  Expressions alternatives;
  for (std::size_t i = 1; i < arguments.size(); ++i)
    alternatives.push_back(rows::make_call("BETWEEN", {arguments[0], arguments[i], arguments[i]}, session));
  return rows::any_of(std::move(alternatives));
}

/// Flink keeps as few as six digits of the fraction of a decimal result. The kernels compute exactly, and round to the type of their call.
Expression decimal_arithmetic(std::string_view name, Expressions operands, const rows::Session& session) {
  const DataType a = operands[0].type();
  const DataType b = operands[1].type();
  const int scale = std::min(kNumericScale, name == "/" ? kNumericScale : name == "*" ? a.scale + b.scale : std::max(a.scale, b.scale));
  const Expression by_flink_rules = rows::make_call(name, {Expression::column(0, a), Expression::column(1, b)}, session);
  if (!by_flink_rules.is_call(name) || by_flink_rules.type().scale >= scale) return rows::make_call(name, std::move(operands), session);
  const int precision = std::min(kMaxPrecision, by_flink_rules.type().precision - by_flink_rules.type().scale + scale);
  return Expression::call(by_flink_rules.function(), std::move(operands), DataType::of(TypeId::Decimal, precision, scale),
                          by_flink_rules.session());
}

bool orders_rows(std::string_view name, const Expressions& operands) {
  const auto is_row = [](const Expression& operand) { return operand.type().id == TypeId::Row && !operand.type().fields.empty(); };
  return (name.starts_with('>') || name == "<" || name == "<=") && operands.size() == 2 && std::ranges::all_of(operands, is_row) &&
         operands[0].type().fields.size() == operands[1].type().fields.size();
}

/// Compares rows field by field. The result is NULL if a NULL field comes before the first pair of different fields.
Expression compare_rows(std::string_view name, const Expressions& operands, const rows::Session& session) {
  const auto compare = [&](std::string_view comparison, std::size_t field) {
    return postgres_call(comparison, {rows::field_of(operands[0], field), rows::field_of(operands[1], field)}, session);
  };
  std::size_t field = operands[0].type().fields.size() - 1;
  Expression result = compare(name, field);
  while (field-- > 0) result = rows::any_of({compare(name.substr(0, 1), field), rows::all_of({compare("=", field), result})});
  return result;
}

bool is_row_constructor(const Expression& value) {
  return value.is_call("ROW") || value.is_call("$padded_row") ||
         (value.type().id == TypeId::Row && value.is_constant() && !value.is_null());
}

/// Whether the first key of a JSON_OBJECT is an array, or the text of one.
bool has_array_of_keys(const Expressions& arguments) {
  if (arguments.size() < 2) return false;
  return arguments[1].type().id == TypeId::Array || constant_text(arguments[1]).value_or("").find('{') != std::string_view::npos;
}

Expression array_from_text(std::string_view text, const syntax::TypeName& name, const rows::Session& session) {
  Expressions elements = postgres_array_elements(text);
  if (elements.empty()) return Expression::constant(rows::Datum::of_parts({}), type_of(name));
  for (Expression& element : elements) element = postgres_cast(element, name.children.front(), session);
  return rows::make_call("ARRAY", std::move(elements), session);
}

}  // namespace

bool is_arithmetic_operator(std::string_view name) { return name == "+" || name == "-" || name == "*" || name == "/" || name == "%"; }

bool is_comparison_operator(std::string_view name) {
  constexpr std::array<std::string_view, 10> kNames = {"=", "<>", "<", "<=", ">", ">=", "IS DISTINCT FROM", "BETWEEN", "BETWEEN SYMMETRIC",
                                                       "IN"};
  return std::ranges::find(kNames, name) != kNames.end();
}

bool has_operands_of_one_type(std::string_view name) {
  return is_comparison_operator(name) || name == "NULLIF" || name == "COALESCE" || name == "GREATEST" || name == "LEAST";
}

std::optional<Expressions> postgres_elements_of(const Expression& array) {
  if (const auto text = constant_text(array)) {
    const std::string_view trimmed = rows::characters::trimmed(*text);
    if (!trimmed.starts_with('{') && !trimmed.starts_with('[')) return std::nullopt;
    return postgres_array_elements(trimmed);
  }
  if (array.is_call("ARRAY")) return array.arguments();
  if (array.type().id != TypeId::Array || !array.is_constant()) return std::nullopt;
  if (array.is_null()) return Expressions{Expression()};
  return mapped(array.value().parts(), [&](const rows::Datum& part) { return Expression::constant(part, array.type().element()); });
}

Expression postgres_call(std::string_view name, Expressions arguments, const rows::Session& session) {
  if (arguments.empty()) return postgres_function(name, {}, session);
  use_comparison_keys(name, arguments);
  type_text_constants(name, arguments, session);
  if (name == "NULLIF" && arguments.size() == 2)
    return rows::if_else(postgres_call("=", arguments, session), rows::null_of(arguments[0].type()), arguments[0], session);
  cast_operands(name, arguments, session);
  if (may_compare_nan(name, arguments)) {
    for (Expression& argument : arguments) argument = postgres_function("SORT KEY", {argument}, session);
  }
  if (name == "IS NULL" && is_row_constructor(arguments[0]))
    throw rows::CallError(sqlstate::kFeatureNotSupported,
                          "PostgreSQL tests the fields of a row for NULL and Weir the row itself; test each field instead");
  if (name == "JSON_OBJECT" && has_array_of_keys(arguments))
    throw rows::CallError(sqlstate::kFeatureNotSupported,
                          "Weir does not support PostgreSQL's json_object of arrays; write JSON_OBJECT('key' VALUE value, ...)");
  if (name == "<>" && is_row_constructor(arguments[0])) return rows::negation_of(postgres_call("=", std::move(arguments), session));
  if (orders_rows(name, arguments)) return compare_rows(name, arguments, session);
  const auto rounds = [&](const Expression& other) { return equality_rounds(arguments[0].type(), other.type()); };
  if ((name == "=" || name == "<>" || name == "IN") && std::ranges::any_of(arguments, rounds)) {
    const Expression equal = equals_any_exactly(arguments, session);
    return name == "<>" ? rows::negation_of(equal) : equal;
  }
  const auto is_exact = [](const Expression& one) { return one.type().is_exact(); };
  const auto is_decimal = [](const Expression& one) { return one.type().id == TypeId::Decimal; };
  const bool of_decimals = arguments.size() == 2 && std::ranges::all_of(arguments, is_exact) && std::ranges::any_of(arguments, is_decimal);
  if (of_decimals && is_arithmetic_operator(name) && name != "%") return decimal_arithmetic(name, std::move(arguments), session);
  return postgres_function(name, std::move(arguments), session);
}

Expression postgres_cast(const Expression& value, const syntax::TypeName& name, const rows::Session& session) {
  DataType type = type_of(name);
  const std::optional<std::string_view> text = constant_text(value);
  if (text && type.id == TypeId::Array) return array_from_text(*text, name, session);
  if (type.id == TypeId::Float && equal_but_for_case(name.location.words(), "FLOAT")) type = DataType::of(TypeId::Double);
  if (type.id == TypeId::Time && name.numbers.empty()) type.precision = rows::kMillisPrecision;
  if (type.id == TypeId::Char)
    throw rows::CallError(sqlstate::kFeatureNotSupported,
                          "PostgreSQL ignores the padding of a CHAR(n) and Weir does not; cast to VARCHAR(n)");
  Expression input = postgres_input(value, type, session);
  const DataType from = input.type();
  if (type.id == TypeId::Decimal && name.numbers.empty())
    type = from.is_exact() ? rows::as_decimal(from) : DataType::of(TypeId::Decimal, kMaxPrecision, kNumericScale);
  if (type.id == TypeId::Decimal && from.is_real()) input = postgres_function("SIGNIFICANT DIGITS", {input}, session);
  if (type.id == TypeId::Float && from.id == TypeId::Double) input = postgres_function("AS REAL", {input}, session);
  if (type.id == TypeId::TimestampLtz && from.id == TypeId::Timestamp) input = postgres_function("AS INSTANT", {input}, session);
  if (type.id == TypeId::VarChar && from.id != TypeId::Boolean) input = postgres_function("AS TEXT", {input}, session);
  if (type.is_integer() && from.is_number() && !from.is_integer()) {
    if (text) throw rows::CallError(sqlstate::kInvalidText, "invalid input for type integer: '" + std::string(*text) + "'");
    input = postgres_function("ROUND", {input}, session);
  }
  const Expression cast = rows::cast_to(input, type, session);
  return type.id == TypeId::VarChar && from.id == TypeId::Boolean ? rows::make_call("LOWER", {cast}, session) : cast;
}

std::optional<Expression> compared_with_elements(std::string_view name, const Expression& value, const Expression& array,
                                                 const rows::Session& session) {
  std::optional<Expressions> elements = value.type().id == TypeId::Array ? std::nullopt : postgres_elements_of(array);
  if (!elements) return std::nullopt;
  if (!elements->empty() && (name == "= ANY" || name == "<> ALL")) {
    elements->insert(elements->begin(), value);
    const Expression is_among = postgres_call("IN", std::move(*elements), session);
    return name == "= ANY" ? is_among : rows::negation_of(is_among);
  }
  for (Expression& element : *elements) element = postgres_call(name.substr(0, name.find(' ')), {value, element}, session);
  return name.ends_with("ALL") ? rows::all_of(std::move(*elements)) : rows::any_of(std::move(*elements));
}

std::vector<syntax::SortKey> in_postgres_order(std::vector<syntax::SortKey> keys) {
  using enum syntax::SortKey::Nulls;
  for (syntax::SortKey& key : keys) {
    if (key.nulls == Unspecified) key.nulls = key.descending ? First : Last;
  }
  return keys;
}

}  // namespace weir::sql
