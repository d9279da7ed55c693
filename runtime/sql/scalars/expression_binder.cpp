#include <weir/sql/expression_binder.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/mapped.hpp>
#include <weir/rows/calls.hpp>
#include <weir/rows/function.hpp>
#include <weir/rows/type_rules.hpp>
#include <weir/sql/block_scope.hpp>
#include <weir/sql/literals.hpp>
#include <weir/sql/missing_functions.hpp>
#include <weir/sql/postgres_calls.hpp>
#include <weir/sql/postgres_expressions.hpp>
#include <weir/sql/type_names.hpp>
#include <weir/sql/user_call_binder.hpp>

namespace weir::sql {
namespace {

/// A scope in which no name can be resolved.
class ConstantScope final : public ExpressionScope {
 public:
  explicit ConstantScope(std::string_view what) : what_(what) {}
  Resolved resolve(const syntax::Path& path) override { throw SqlError(location_of(path), std::string(what_) + " must be a constant"); }

 private:
  std::string_view what_;
};

/// Resolves the parameters of a user-defined SQL function as the columns of its body.
class ParameterScope final : public ExpressionScope {
 public:
  ParameterScope(const CatalogEntry& function, rows::Expressions values) : function_(function), values_(std::move(values)) {}

  Resolved resolve(const syntax::Path& path) override {
    const auto names = mapped(function_.table.columns, [](const auto& parameter) { return parameter.name.text; });
    const std::string& name = path.front().text;
    auto found = std::ranges::find(names, name);
    if (found == names.end())
      found = std::ranges::find_if(names, [&](const std::string& other) { return equal_but_for_case(name, other); });
    if (found == names.end()) {
      throw SqlError(path.front().location, function_.name.text + " has no parameter '" + name + "'" + did_you_mean(name, names));
    }
    return {values_[static_cast<std::size_t>(found - names.begin())]};
  }

 private:
  const CatalogEntry& function_;
  rows::Expressions values_;
};

bool has_binary(const syntax::TypeName& type) { return type.name == "BINARY" || std::ranges::any_of(type.children, has_binary); }

/// Pads a VARBINARY(n) to a BINARY(n), which has no type of its own.
rows::Expression padded_with_zeros(const rows::Expression& bytes) {
  const rows::Expression zeros = rows::make_call("REPEAT", {rows::text_of({"\0", 1}), rows::integer_of(bytes.type().precision)}, {});
  const rows::Expression longer = rows::make_call("||", {bytes, rows::cast_to(zeros, rows::DataType::of(rows::TypeId::Bytes), {})}, {});
  return rows::cast_to(longer, bytes.type(), {});
}

rows::Expression call_in_dialect(std::string_view name, rows::Expressions arguments, const ExpressionContext& context) {
  if (context.dialect == Dialect::Postgres) return postgres_call(name, std::move(arguments), context.session);
  return rows::make_call(name, std::move(arguments), context.session);
}

class ExpressionBinder {
 public:
  /// The stack of user-defined functions whose bodies are being inlined.
  struct Inlining {
    const CatalogEntry* function = nullptr;
    const Inlining* caller = nullptr;
  };
  /// The size and depth of the expression so far, including inlined function bodies.
  struct Work {
    std::size_t parts = 0;
    std::size_t depth = 0;
  };

  ExpressionBinder(ExpressionScope& scope, const ExpressionContext& context, Work& work, const Inlining* inlining = nullptr)
      : scope_(scope), context_(context), work_(work), inlining_(inlining) {}

  rows::Expression bind(const syntax::Expr& expression) {
    if (++work_.parts > rows::Expression::kLargest || work_.depth > rows::Expression::kDeepest) {
      throw SqlError(sqlstate::kTooComplex, expression.location, "the expression is too large after its functions are inlined");
    }
    const bool is_postgres = context_.postgres != nullptr;
    if (auto literal = is_postgres ? bind_postgres_literal(expression, context_) : std::nullopt) return std::move(*literal);
    if (auto literal = bind_literal(expression, context_.session)) return std::move(*literal);
    if (auto special = scope_.intercept(expression))
      return is_postgres ? finish_postgres_aggregate(expression, *special, context_) : *special;
    ++work_.depth;
    rows::Expression bound = bind_scalar(expression);
    --work_.depth;
    return bound;
  }

 private:
  rows::Expression bind_scalar(const syntax::Expr& expression) {
    using Kind = syntax::Expr::Kind;
    if (context_.postgres != nullptr && is_postgres_call(expression, context_)) {
      refuse_clauses(expression);
      return bind_postgres_call(expression, [this](const syntax::Expr& argument) { return bind(argument); }, context_);
    }
    switch (expression.kind) {
      case Kind::Name: return bind_name(expression.path);
      case Kind::Field: return bind_field(bind(expression.arguments.front()), expression.path.front());
      case Kind::Call: return expression.is_quantified() ? bind_quantified(expression) : bind_function(expression);
      case Kind::Star: throw SqlError(expression.location, "* is allowed only in the select list and in COUNT(*)");
      default: throw SqlError(expression.location, "a subquery is not allowed here");
    }
  }

  rows::Expression bind_name(const syntax::Path& path) {
    try {
      return bind_column(path);
    } catch (const OuterColumnsWanted&) {
      throw;
    } catch (const SqlError&) {
      if (context_.postgres != nullptr && path.size() == 1 && equal_but_for_case(path[0].text, "USER"))
        return bind({.kind = syntax::Expr::Kind::Call, .location = path[0].location, .text = "USER"});
      if (path.size() > 1 || in_capitals(path[0].text) != "PI") throw;
      return rows::make_call("PI", {}, context_.session);
    }
  }

  rows::Expression bind_column(const syntax::Path& path) {
    auto [value, names] = scope_.resolve(path);
    for (const syntax::Name& field : std::span(path).subspan(names)) value = bind_field(value, field);
    return value;
  }

  rows::Expression bind_function(const syntax::Expr& call) {
    if (call.text == "CURRENT_DATABASE" && call.path.size() == 1 && call.arguments.empty())
      return rows::cast_to(rows::text_of(context_.database.name), rows::DataType::of(rows::TypeId::VarChar), context_.session);
    if (user_kind_of(call, context_) != UserKind::None)
      return bind_user_call(call, UserKind::Scalar, [this](const syntax::Expr& argument) { return bind(argument); }, context_);
    const bool named = !call.path.empty();
    const CatalogEntryPtr own =
        named && context_.catalog != nullptr ? context_.catalog->find_function(call.path, context_.database) : nullptr;
    require_function(call, context_);
    if (own ? !own->body && is_aggregate_or_window_function(call.text) : !is_scalar_function(call)) refuse_misplaced(call);
    refuse_clauses(call);
    rows::Expressions arguments;
    arguments.reserve(call.arguments.size());
    for (const syntax::Expr& argument : call.arguments) arguments.push_back(bind(argument));
    try {
      if (own && own->body) return inline_function(*own, std::move(arguments), call.location);
      const std::string name = own ? in_capitals(own->foreign_class.text) : call.text;
      if (!call.type) return call_in_dialect(name, std::move(arguments), context_);
      const rows::Expression value = is_postgres_cast(call)
                                         ? postgres_cast(arguments.front(), *call.type, context_.session)
                                         : rows::make_call(name, std::move(arguments), context_.session, type_of(*call.type));
      if (call.is_call("CAST") && !named) note_lost_fraction(call, value.type());
      return call.type->name == "BINARY" ? padded_with_zeros(value) : value;
    } catch (const rows::CallError& error) {
      const std::size_t argument = error.argument().value_or(call.arguments.size());
      const bool written = argument < call.arguments.size() && call.arguments[argument].location.script != nullptr;
      throw SqlError(error.state(), written ? call.arguments[argument].location : call.location, error.what(), error.details());
    }
  }

  bool is_postgres_cast(const syntax::Expr& call) const {
    return call.is_call("CAST") && (context_.dialect == Dialect::Postgres || (context_.dialect == Dialect::Query && call.path.empty()));
  }

  /// Users of PostgreSQL write `x::numeric` to keep all digits.
  void note_lost_fraction(const syntax::Expr& cast, const rows::DataType& type) const {
    if (context_.dialect != Dialect::Script || context_.notices == nullptr) return;
    if (type.id != rows::TypeId::Decimal || !cast.type->numbers.empty()) return;
    context_.notices->push_back(
        {cast.type->location, "in a script this type is DECIMAL(10, 0), which has no fraction; write DECIMAL(p, s)"});
  }

  /// Binds `x = ANY (y)`. Unless y is an array, it is treated as a list of one value.
  rows::Expression bind_quantified(const syntax::Expr& call) {
    const rows::Expressions sides = {bind(call.arguments[0]), bind(call.arguments[1])};
    try {
      if (context_.dialect != Dialect::Script) {
        if (auto result = compared_with_elements(call.text, sides[0], sides[1], context_.session)) return std::move(*result);
      }
      return call_in_dialect(call.text.substr(0, call.text.find(' ')), sides, context_);
    } catch (const rows::CallError& error) {
      throw SqlError(error.state(), call.location, error.what(), error.details());
    }
  }

  [[noreturn]] static void refuse_misplaced(const syntax::Expr& call) {
    if (call.over) throw SqlError(sqlstate::kWindowingError, call.location, "OVER is not allowed here");
    if (is_aggregate_or_window_function(call.text))
      throw SqlError(sqlstate::kGroupingError, call.location, call.text + " is an aggregate or window function, which is not allowed here");
    throw SqlError(call.location, call.text + " is not allowed here");
  }

  static void refuse_clauses(const syntax::Expr& call) {
    if (call.type && std::ranges::any_of(call.type->children, has_binary))
      throw SqlError(call.type->location, "Weir does not pad bytes within nested values: cast to VARBINARY or BYTES");
    const std::string_view clause = call.over           ? "OVER"
                                    : call.filter       ? "FILTER"
                                    : call.distinct     ? "DISTINCT"
                                    : call.ignore_nulls ? "IGNORE NULLS"
                                                        : "";
    if (!clause.empty())
      throw SqlError(sqlstate::kWrongObjectType, call.location,
                     call.text + " is not an aggregate function, so it cannot have " + std::string(clause));
    for (const syntax::Expr& argument : call.arguments) {
      if (!argument.label.text.empty())
        throw SqlError(sqlstate::kUndefinedFunction, argument.label.location, call.text + " takes its arguments by position, not by name");
    }
  }

  rows::Expression inline_function(const CatalogEntry& function, rows::Expressions arguments, const Location& location) const {
    const std::string& name = function.name.text;
    for (const Inlining* outer = inlining_; outer != nullptr; outer = outer->caller) {
      if (outer->function == &function) throw SqlError(sqlstate::kInvalidDefinition, location, name + " calls itself");
    }
    const auto& parameters = function.table.columns;
    if (arguments.size() != parameters.size()) {
      throw SqlError(sqlstate::kUndefinedFunction, location,
                     name + " takes " + std::to_string(parameters.size()) + (parameters.size() == 1 ? " argument" : " arguments") +
                         ", not " + std::to_string(arguments.size()));
    }
    for (std::size_t i = 0; i < arguments.size(); ++i) {
      const rows::DataType type = type_of(parameters[i].type);
      if (!rows::casts_implicitly(arguments[i].type(), type)) {
        throw rows::CallError(
            name + " takes " + to_text(type) + " as " + parameters[i].name.text + ", not " + to_text(arguments[i].type().or_null()), i);
      }
      arguments[i] = rows::cast_to(arguments[i], type, context_.session);
    }
    ParameterScope scope(function, std::move(arguments));
    ExpressionContext context = context_;
    context.database = function.written_in;
    const Inlining inlining{&function, inlining_};
    return ExpressionBinder(scope, context, work_, &inlining).bind(*function.body);
  }

  ExpressionScope& scope_;
  const ExpressionContext& context_;
  Work& work_;
  const Inlining* inlining_;
};

}  // namespace

bool ExpressionContext::follows_postgres() const { return postgres != nullptr && !postgres->order.is_legacy; }

void ExpressionContext::warn_of_difference(const Location& location, const std::string& message) const {
  if (postgres->warnings.insert(message).second && notices != nullptr) notices->push_back({location, message});
}

rows::Session session_of(const ScriptSettings& settings) {
  auto zone = rows::TimeZone::named(settings.time_zone);
  if (!zone) {
    throw SqlError(sqlstate::kInvalidParameterValue, settings.time_zone_location,
                   "there is no time zone '" + settings.time_zone + "'; use a name such as 'Europe/Berlin' or 'GMT+01:00'");
  }
  return {.zone = std::move(*zone), .overflow_fails = settings.overflow_fails};
}

rows::Expression bind_expression(const syntax::Expr& expression, ExpressionScope& scope, const ExpressionContext& context) {
  ExpressionBinder::Work work;
  return ExpressionBinder(scope, context, work).bind(expression);
}

rows::Expression bind_condition(const syntax::Expr& expression, ExpressionScope& scope, const ExpressionContext& context,
                                std::string_view clause) {
  rows::Expression condition = bind_expression(expression, scope, context);
  if (context.postgres != nullptr) condition = with_inferred_type(expression, condition, oids::kBool, context);
  const rows::DataType boolean = rows::DataType::of(rows::TypeId::Boolean);
  if (rows::casts_implicitly(condition.type(), boolean)) return rows::cast_to(condition, boolean, context.session);
  throw SqlError(sqlstate::kDatatypeMismatch, expression.location,
                 std::string(clause) + " needs a BOOLEAN, not " + to_text(condition.type().or_null()));
}

rows::Expression bind_constant(const syntax::Expr& expression, const ExpressionContext& context, std::string_view what) {
  ConstantScope scope(what);
  rows::Expression value = bind_expression(expression, scope, context);
  if (!value.is_constant()) throw SqlError(expression.location, std::string(what) + " must be a constant");
  return context.postgres != nullptr ? as_flink_constant(value) : value;
}

rows::Expression bind_call(std::string_view name, rows::Expressions arguments, const Location& location, const ExpressionContext& context) {
  return at_location(location, [&] { return call_in_dialect(name, std::move(arguments), context); });
}

rows::Expression bind_cast(const rows::Expression& value, const rows::DataType& type, const Location& location,
                           const ExpressionContext& context) {
  return at_location(location, [&] { return rows::cast_to(value, type, context.session); });
}

rows::Expression bind_field(const rows::Expression& row, const syntax::Name& name) {
  if (row.type().id != rows::TypeId::Row) {
    throw SqlError(sqlstate::kUndefinedColumn, name.location,
                   to_text(row) + " has no field '" + name.text + "': it is " + to_text(row.type().or_null()) + ", not a ROW");
  }
  const rows::Fields& fields = row.type().fields;
  const auto alike = [&](const rows::Field& other) { return equal_but_for_case(name.text, other.name); };
  auto found = std::ranges::find(fields, name.text, &rows::Field::name);
  if (found == fields.end() && std::ranges::count_if(fields, alike) == 1) found = std::ranges::find_if(fields, alike);
  if (found != fields.end()) return rows::field_of(row, static_cast<std::size_t>(found - fields.begin()));
  const std::vector<std::string> names = mapped(fields, &rows::Field::name);
  throw SqlError(sqlstate::kUndefinedColumn, name.location,
                 to_text(row) + " has no field '" + name.text + "'" + did_you_mean(name.text, names));
}

}  // namespace weir::sql
