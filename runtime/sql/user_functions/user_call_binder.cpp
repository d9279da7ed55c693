#include <weir/sql/user_call_binder.hpp>

#include <algorithm>

#include <weir/rows/calls.hpp>
#include <weir/sql/missing_functions.hpp>
#include <weir/sql/user_functions.hpp>

namespace weir::sql {
namespace {

CatalogEntryPtr user_function_called(const syntax::Expr& call, const ExpressionContext& context) {
  if (call.kind != syntax::Expr::Kind::Call || context.catalog == nullptr) return nullptr;
  CatalogEntryPtr function = context.catalog->find_function(call.path, context.database);
  if (!function || function->body) return nullptr;
  const std::string& name = function->foreign_class.text;
  const bool has_native_version = name.find('.') != std::string::npos && rows::find_function(in_capitals(name)) != nullptr;
  const bool is_hidden = call.path.size() == 1 && !function->system && is_aggregate_or_window_function(call.text);
  return has_native_version || is_hidden ? nullptr : function;
}

/// Returns work(functions, entry), and converts its Failure to an error at the function's name.
template <class Work>
auto with_user_function(const syntax::Expr& call, const ExpressionContext& context, const Work& work) {
  UserFunctions* const functions = context.catalog->user_functions();
  if (functions == nullptr) throw SqlError(location_of(call.path), "only a job can call a function in Java or Python");
  try {
    return work(*functions, *user_function_called(call, context));
  } catch (const Failure& failure) {
    throw SqlError(location_of(call.path), failure.what(), failure.details());
  }
}

UserFunctions::Properties user_description_of(const syntax::Expr& call, const ExpressionContext& context) {
  return with_user_function(call, context, [](UserFunctions& functions, const CatalogEntry& entry) { return functions.describe(entry); });
}

/// Returns the arguments in the order of the parameters, with null for an optional one that is omitted.
std::vector<const syntax::Expr*> arguments_by_position(const syntax::Expr& call, const UserFunctions::Properties& function) {
  std::vector<std::string> names;
  while (function.contains("name " + std::to_string(names.size()))) names.push_back(function.at("name " + std::to_string(names.size())));
  std::vector<const syntax::Expr*> ordered(std::max(names.size(), call.arguments.size()));
  for (std::size_t i = 0; i < call.arguments.size(); ++i) {
    const syntax::Name& label = call.arguments[i].label;
    const auto named = std::ranges::find(names, label.text);
    if (!label.text.empty() && named == names.end())
      throw SqlError(label.location, text_of(call.path) + " has no parameter '" + label.text + "'" + did_you_mean(label.text, names));
    const syntax::Expr*& place = ordered[label.text.empty() ? i : static_cast<std::size_t>(named - names.begin())];
    if (place != nullptr) throw SqlError(call.arguments[i].location, "this parameter already has an argument");
    place = &call.arguments[i];
  }
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (ordered[i] == nullptr && !function.contains("optional " + std::to_string(i)))
      throw SqlError(call.location, text_of(call.path) + " is missing its argument '" + names[i] + "'");
  }
  return ordered;
}

struct ResolvedUserCall {
  std::shared_ptr<const rows::UserCall> call;
  Expressions arguments;
};

ResolvedUserCall resolve_user_call(const syntax::Expr& call, const ArgumentBinder& bind_argument, const ExpressionContext& context) {
  if (call.ignore_nulls) throw SqlError(call.location, "a user-defined function cannot have IGNORE NULLS");
  Expressions arguments = mapped(arguments_by_position(call, user_description_of(call, context)), [&](const syntax::Expr* argument) {
    return argument != nullptr ? bind_argument(*argument) : Expression();
  });
  auto bound = with_user_function(call, context,
                                  [&](UserFunctions& functions, const CatalogEntry& entry) { return functions.bind(entry, arguments); });
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    const rows::DataType& type = bound->signature.parameters[i].type;
    if (!rows::same_values(arguments[i].type(), type)) arguments[i] = bind_cast(arguments[i], type, call.location, context);
  }
  return {std::move(bound), std::move(arguments)};
}

}  // namespace

UserKind user_kind_of(const syntax::Expr& call, const ExpressionContext& context) {
  if (!user_function_called(call, context)) return UserKind::None;
  const std::string kind = user_description_of(call, context)["kind"];
  return kind == "table" ? UserKind::Table : kind == "aggregate" ? UserKind::Aggregate : UserKind::Scalar;
}

Expression bind_user_call(const syntax::Expr& call, UserKind wanted, const ArgumentBinder& bind_argument,
                          const ExpressionContext& context) {
  const std::string name = text_of(call.path);
  if (const UserKind kind = user_kind_of(call, context); kind != wanted) {
    throw SqlError(call.location, name + (kind == UserKind::Table    ? " is a table function; call it in FROM, within LATERAL TABLE(...)"
                                          : kind == UserKind::Scalar ? " is a scalar function, not a table function"
                                                                     : " is an aggregate function, which is not allowed here"));
  }
  if (call.over || call.filter || call.distinct)
    throw SqlError(call.location, name + " is not an aggregate function, so it cannot have DISTINCT, FILTER or OVER");
  const ResolvedUserCall resolved = resolve_user_call(call, bind_argument, context);
  return at_location(call.location, [&] { return resolved.call->applied_to(resolved.arguments); });
}

BoundAggregate bind_user_aggregate(const syntax::Expr& call, const ArgumentBinder& bind_argument, const ExpressionContext& context) {
  ResolvedUserCall resolved = resolve_user_call(call, bind_argument, context);
  return {{.kind = rows::AggregateKind::User,
           .type = resolved.call->signature.result.or_null(),
           .distinct = call.distinct,
           .keeps_nulls = true,
           .where = call.location.where(),
           .user = resolved.call},
          std::move(resolved.arguments)};
}

}  // namespace weir::sql
