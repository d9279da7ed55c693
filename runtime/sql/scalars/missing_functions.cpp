#include <weir/sql/missing_functions.hpp>

#include <weir/base/error_details.hpp>
#include <weir/rows/calls.hpp>
#include <weir/rows/function.hpp>
#include <weir/sql/bound_aggregate.hpp>
#include <weir/sql/user_call_binder.hpp>

namespace weir::sql {
namespace {

constexpr std::string_view kWindowFunctionNames = " ROW_NUMBER RANK DENSE_RANK LAG LEAD NTILE CUME_DIST PERCENT_RANK GROUPING GROUPING_ID ";
/// These are bound by the clause in which they are allowed.
constexpr std::string_view kClauseFunctionNames =
    " TUMBLE TUMBLE_START TUMBLE_END TUMBLE_ROWTIME TUMBLE_PROCTIME HOP HOP_START HOP_END HOP_ROWTIME HOP_PROCTIME SESSION SESSION_START"
    " SESSION_END SESSION_ROWTIME SESSION_PROCTIME GROUP_ID ROLLUP CUBE FIRST LAST PREV NEXT CLASSIFIER MATCH_NUMBER MATCH_ROWTIME"
    " MATCH_PROCTIME MODEL DESCRIPTOR CURRENT_DATABASE ";

bool is_among_names(std::string_view name, std::string_view names) {
  return names.find(" " + std::string(name) + " ") != std::string_view::npos;
}

/// Functions that only the binder calls; a script cannot name them.
bool is_inner_function(std::string_view name) { return name == "FIELD" || name == "NEGATE" || name == "ITEM"; }

/// Returns a remark for the error message about a function of Flink that Weir lacks.
std::string_view remark_on_lacking(std::string_view function) {
  if (function == "SOURCE_WATERMARK") return " here: write it alone, as in WATERMARK FOR ts AS SOURCE_WATERMARK()";
  if (function.starts_with("BITMAP_")) return ", nor the type BITMAP";
  if (function.ends_with("PARSE_JSON")) return ", nor the type VARIANT; JSON_VALUE and JSON_QUERY read JSON strings";
  return function.starts_with("OBJECT_") ? ", nor structured types; a ROW has named fields" : "";
}

CatalogEntryPtr declared_function(const syntax::Expr& call, const ExpressionContext& context) {
  return context.catalog == nullptr ? nullptr : context.catalog->find_function(call.path, context.database);
}

}  // namespace

bool is_scalar_function(const syntax::Expr& call) {
  return call.path.size() <= 1 && rows::find_function(call.text) != nullptr && (call.path.empty() || !is_inner_function(call.text));
}

bool is_aggregate_or_window_function(std::string_view name) {
  return is_aggregate_function(name) || is_among_names(name, kWindowFunctionNames);
}

bool is_built_in_function(const std::string& name) {
  return rows::find_function(name) != nullptr || is_aggregate_or_window_function(name) || is_among_names(name, kClauseFunctionNames);
}

void require_function(const syntax::Expr& call, const ExpressionContext& context) {
  if (user_kind_of(call, context) != UserKind::None || declared_function(call, context)) return;
  if (call.path.empty() || is_scalar_function(call)) return;
  if (is_aggregate_or_window_function(call.text) || is_among_names(call.text, kClauseFunctionNames)) return;
  std::vector<std::string> names = rows::function_names();
  std::erase_if(names, is_inner_function);
  const std::string remark(remark_on_lacking(call.text));
  const std::string advice = remark.empty() ? did_you_mean(call.text, names) : remark;
  const char* const hint = "define it with CREATE FUNCTION, in SQL, Java or Python; SHOW FUNCTIONS lists the built-in functions";
  throw SqlError(sqlstate::kUndefinedFunction, location_of(call.path), "Weir has no function " + text_of(call.path) + advice,
                 ErrorDetails{.hint = advice.empty() ? hint : ""});
}

}  // namespace weir::sql
