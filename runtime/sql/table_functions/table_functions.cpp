#include <weir/sql/table_functions.hpp>

#include <algorithm>

#include <weir/base/error_details.hpp>
#include <weir/sql/clauses.hpp>
#include <weir/sql/user_call_binder.hpp>

namespace weir::sql {

TableFunctionBinder find_table_function(const syntax::From& from, const ExpressionContext& context) {
  if (from.kind == syntax::From::Kind::Function) {
    if (user_kind_of(from.call, context) != UserKind::None) return {};  // bound like UNNEST
    throw SqlError(sqlstate::kFeatureNotSupported, from.call.location,
                   "Weir does not support the table function " + from.call.text +
                       " with scalar arguments; it supports UNNEST, functions that take a table, and those of CREATE FUNCTION");
  }
  std::vector<TableFunctionBinder> functions = learner_binders();
  functions.insert(functions.end(), {{"ML_PREDICT", bind_ml_predict},
                                     {"PYTHON", bind_python},
                                     {"WITH_WATERMARK", bind_with_watermark},
                                     {"WITH_PRIMARY_KEY", bind_with_primary_key},
                                     {"TO_CHANGELOG", bind_to_changelog},
                                     {"FROM_CHANGELOG", bind_from_changelog}});
  const auto found = std::ranges::find(functions, from.call.text, &TableFunctionBinder::name);
  if (found == functions.end()) {
    if (user_kind_of(from.call, context) != UserKind::None) throw SqlError(from.location, "a user-defined function cannot take a table");
    std::vector<std::string> names = {"TUMBLE", "HOP", "CUMULATE", "SESSION"};
    for (const TableFunctionBinder& function : functions) names.emplace_back(function.name);
    const std::string guess = did_you_mean(from.call.text, names);
    throw SqlError(sqlstate::kUndefinedFunction, from.location, "Weir has no table function " + from.call.text + guess,
                   ErrorDetails{.hint = guess.empty() ? "write it with the Python API" : ""});
  }
  return *found;
}

RelationPtr bind_table_function(QueryBinder& binder, const syntax::From& from, const Block* outer) {
  const TableFunctionBinder function = find_table_function(from, binder.context());
  FunctionCall call(binder, from, outer);
  return function.bind(call);
}

}  // namespace weir::sql
