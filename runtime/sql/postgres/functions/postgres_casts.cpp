#include <weir/sql/postgres_casts.hpp>

#include <weir/base/error_codes.hpp>
#include <weir/rows/type_rules.hpp>
#include <weir/sql/postgres_calls.hpp>
#include <weir/sql/postgres_input.hpp>
#include <weir/sql/postgres_routine.hpp>
#include <weir/sql/type_names.hpp>

namespace weir::sql::of_postgres {
namespace {

constexpr Routine kInput{"input", "", "",
                         [](const Arguments& in) { return postgres_value(in.text(0), in.call.type(), in.call.session()); }};
constexpr Routine kOutput{"output", "", "", [](const Arguments& in) { return datum(in.output(0)); }};

Expression parsed(const Expression& text, const DataType& type, const Session& session) {
  const auto constant = sql::constant_text(text);
  if (!constant) return kInput.typed_call({text}, type, session);
  try {
    return Expression::constant(postgres_value(*constant, type, session), type.not_null());
  } catch (const SqlFailure& failure) {
    throw CallError(failure.state(), failure.what());
  }
}

Expression object_named(const Expression& name, const DataType& type, const ExpressionContext& context) {
  const auto constant = sql::constant_text(name);
  if (constant && std::ranges::all_of(*constant, ascii::is_digit)) return parsed(name, type, context.session);
  Expression object = expand("to_" + postgres_type_text(postgres_oid(type)) + "(a)", {name}, context);
  if (!constant || !object.is_null()) return object;
  if (postgres_oid(type) == oids::kRegclass)
    throw CallError(sqlstate::kUndefinedTable, "there is no table or view '" + std::string(*constant) + "'", {},
                    ErrorDetails{.code = error_codes::kUnknownRelation, .subject = std::string(*constant)});
  throw CallError(sqlstate::kUndefinedObject, "there is no object '" + std::string(*constant) + "'");
}

/// Binds 'now', 'today' and the like. They are not folded to constants, since a plan may be used again.
std::optional<Expression> relative_time(const Expression& value, const ExpressionContext& context) {
  for (const auto& [word, time] :
       {std::pair("now", "now()"), {"today", "current_date"}, {"yesterday", "current_date - 1"}, {"tomorrow", "current_date + 1"}}) {
    if (equal_but_for_case(ascii::trimmed(sql::constant_text(value).value_or(""), " ()"), word)) return expand(time, {}, context);
  }
  return std::nullopt;
}

/// A cast to a time or an interval with a precision.
Expression rounded_time(const Expression& value, const syntax::TypeName& name, const ExpressionContext& context) {
  const DataType type = type_of(name);
  const Expression digits = integer_of(name.numbers[0]);
  const Expression rounded = expand("$round(a, b)", {converted(value, postgres_oid(type), context), digits}, context);
  return type.id == Time ? rounded : cast_to(rounded, type, context.session);  // a cast would turn 24:00 into 00:00
}

bool is_unconstrained_numeric(const syntax::TypeName& name) { return name.name == "DECIMAL" && name.numbers.empty(); }

bool has_own_conversion(const DataType& element) { return element.is_text() || is_tagged(element); }

/// Converts the elements one by one if the array is a literal or a constructor, so that numbers keep their own digits.
Expression converted_array(const Expression& value, const syntax::TypeName& name, const ExpressionContext& context) {
  const syntax::TypeName& element = name.children.front();
  const DataType type = is_unconstrained_numeric(element) ? type_called("_numeric") : type_of(name);
  if (value.type().id == Array && postgres_oid(value.type()) == postgres_oid(type) && element.numbers.empty() && element.children.empty())
    return value;
  std::optional<Expressions> elements = postgres_elements_of(value);
  if (!elements && value.type().id == Array && (has_own_conversion(value.type().element()) || has_own_conversion(type.element())))
    return parsed(kOutput.typed_call({value}, DataType::of(VarChar), context.session), type, context.session);
  if (!elements) return value.type().is_text() ? parsed(value, type, context.session) : cast_to(value, type, context.session);
  if (elements->empty()) return Expression::constant(Datum::of_parts({}), type);
  for (Expression& part : *elements) part = converted(part, element, context);
  return make_call("ARRAY", std::move(*elements), context.session);
}

}  // namespace

Expression converted(const Expression& value, const syntax::TypeName& name, const ExpressionContext& context) {
  const DataType& from = value.type();
  const DataType to = type_of(name);
  const bool is_strict = context.follows_postgres() || is_tagged(from) || is_tagged(to);
  if (value.is_null()) return null_of(to);
  if (context.follows_postgres() && (is_datetime(to) || is_postgres_interval(to))) {
    if (!name.numbers.empty() && name.numbers[0] < 6) return rounded_time(value, name, context);
    if (const auto time = relative_time(value, context)) return converted(*time, name, context);
    if (from.is_text() && to.id == Time) return parsed(value, type_called("time"), context.session);
  }
  if (postgres_oid(from) == oids::kJsonb && to.is_integer()) return converted(converted(value, oids::kNumeric, context), name, context);
  if (is_tagged(to) && same_values(from, to)) return value;
  if (to.id == Array && is_strict) return converted_array(value, name, context);
  if (is_object_reference(to) && from.is_text()) return object_named(value, to, context);
  if (is_object_reference(from) && to.is_text()) return cast_to(expand("$object_name(a)", {value}, context), to, context.session);

  if (is_postgres_interval(from) && to.id == Time) return expand("time '00:00' + a", {value}, context);
  const bool is_duration = from.is_interval() || is_postgres_interval(from) || from.id == Time;
  const bool has_own_text = from.id == Bytes || (is_strict && (from.is_nested() || is_duration));
  if ((to.id == VarChar && has_own_text) || (is_duration && is_postgres_interval(to)))
    return converted(kOutput.typed_call({value}, DataType::of(VarChar), context.session), name, context);
  if (from.is_text() && is_strict &&
      (is_tagged(to) || to.is_integer() || to.is_real() || to.is_timestamp() || to.id == Date || to.id == Boolean || to.id == Bytes))
    return parsed(value, to, context.session);
  if (is_postgres_interval(from) || (is_tagged(to) && !to.is_integer() && !to.is_nested()))
    throw CallError(sqlstate::kCannotCoerce,
                    postgres_type_text(postgres_oid(from)) + " cannot be cast to " + postgres_type_text(postgres_oid(to)));
  return postgres_cast(value, name, context.session);
}

}  // namespace weir::sql::of_postgres
