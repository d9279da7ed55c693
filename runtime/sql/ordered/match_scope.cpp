#include <weir/sql/match_scope.hpp>

#include <algorithm>
#include <utility>

#include <weir/sql/over_window.hpp>
#include <weir/sql/row_counts.hpp>

namespace weir::sql {

std::optional<std::uint32_t> MatchScope::variable_called(const syntax::Name& name) const {
  const auto found = std::ranges::find(shared_.variables, name.text, &rows::PatternVariable::name);
  return found == shared_.variables.end() ? std::nullopt : std::optional(static_cast<std::uint32_t>(found - shared_.variables.begin()));
}

ExpressionScope::Resolved MatchScope::resolve(const syntax::Path& path) {
  const std::optional<std::uint32_t> variable = path.size() > 1 ? variable_called(path.front()) : std::nullopt;
  const syntax::Path rest(path.begin() + (variable ? 1 : 0), path.end());
  const std::optional<Scope::Found> found = shared_.input.scope.find(rest);
  if (!found && !variable && path.size() > 1) {
    const std::vector<std::string> names = mapped(shared_.variables, &rows::PatternVariable::name);
    throw SqlError(path.front().location,
                   "the pattern has no variable '" + path.front().text + "'" + did_you_mean(path.front().text, names));
  }
  if (!found) shared_.input.scope.fail_unknown(rest);
  const Expression& column = found->column->value;
  const std::size_t names = found->names + (variable ? 1 : 0);
  if (in_aggregate_) {
    note_aggregated(variable, syntax::location_of(path));
    return {column, names};
  }
  rows::MatchValue value{.type = column.type().or_null(), .variable = variable, .column = add_input(column)};
  value.from_first = navigation_.from_first;
  value.offset = navigation_.offset;
  // As in Flink, a condition treats PREV of any variable but its own as LAST.
  const bool means_last = !navigation_.logical && defined_ && variable != defined_;
  (means_last ? value.offset : value.back) = navigation_.previous.value_or(0);
  return {add_value(value, syntax::text_of(syntax::Path(path.begin(), path.begin() + static_cast<std::ptrdiff_t>(names)))), names};
}

std::optional<Expression> MatchScope::intercept(const syntax::Expr& expression) {
  if (expression.over != nullptr || expression.query != nullptr) {
    throw SqlError(expression.location, "MATCH_RECOGNIZE cannot contain OVER or a subquery; compute the value in its input");
  }
  if (expression.kind != syntax::Expr::Kind::Call) return std::nullopt;
  const std::string& name = expression.text;
  if (name == "FINAL" && defined_) throw SqlError(expression.location, "FINAL is not allowed in DEFINE");
  if (name == "FINAL" || name == "RUNNING") return bind_expression(expression.arguments.front(), *this, shared_.context);
  if (name == "NEXT" || name == "MATCH_NUMBER")
    throw SqlError(sqlstate::kFeatureNotSupported, expression.location, "Weir does not support " + name + " in MATCH_RECOGNIZE");
  const bool navigates = name == "FIRST" || name == "LAST" || name == "PREV";
  const bool of_match = name == "CLASSIFIER" || name == "MATCH_ROWTIME" || name == "MATCH_PROCTIME";
  if (!navigates && !of_match && !is_aggregate_call(expression, shared_.context)) return std::nullopt;
  if (in_aggregate_) throw SqlError(expression.location, name + " cannot be nested in an aggregate");
  if (navigation_.logical || (navigation_.previous && name != "FIRST" && name != "LAST")) {
    throw SqlError(expression.location, name + " cannot be nested in " + (navigation_.logical ? "FIRST or LAST" : "PREV"));
  }
  if (navigates) return navigate(expression);
  return of_match ? match_function(expression) : aggregate(expression);
}

Expression MatchScope::navigate(const syntax::Expr& call) {
  if (call.arguments.empty() || call.arguments.size() > 2)
    throw SqlError(call.location, call.text + " takes a value and an optional offset");
  const Navigation outer = navigation_;
  const bool previous = call.text == "PREV";
  const std::int64_t unspecified = previous ? 1 : 0;
  const std::int64_t rows =
      call.arguments.size() == 2 ? bind_row_count(call.arguments[1], shared_.context, "the offset of " + call.text) : unspecified;
  if (previous) navigation_.previous = rows;
  else navigation_ = {.logical = true, .from_first = call.text == "FIRST", .offset = rows, .previous = outer.previous};
  Expression value = bind_expression(call.arguments[0], *this, shared_.context);
  navigation_ = outer;
  return value;
}

void MatchScope::note_aggregated(std::optional<std::uint32_t> variable, const Location& location) {
  if (!aggregated_.empty() && aggregated_.front() != variable)
    throw SqlError(location, "an aggregate must be over the rows of one pattern variable");
  aggregated_ = {variable};
}

Expression MatchScope::aggregate(const syntax::Expr& call) {
  syntax::Expr plain = call;
  aggregated_.clear();
  for (syntax::Expr& argument : plain.arguments) {
    if (argument.kind != syntax::Expr::Kind::Star || argument.path.empty()) continue;
    const std::optional<std::uint32_t> variable = argument.path.size() == 1 ? variable_called(argument.path.front()) : std::nullopt;
    if (!variable) throw SqlError(argument.location, "the pattern has no variable '" + syntax::text_of(argument.path) + "'");
    note_aggregated(variable, argument.location);
    argument.path.clear();
  }
  in_aggregate_ = true;
  const BoundAggregate bound = bind_aggregate(
      plain, [&](const syntax::Expr& argument) { return bind_expression(argument, *this, shared_.context); }, shared_.context);
  in_aggregate_ = false;
  const ColumnList inputs = mapped(bound.inputs(), [&](const Expression& value) { return add_input(value); });
  rows::AggregateCall made = bound.call;
  made.rounds_steps = true;
  made.identity = bound.identity();
  made.arguments.assign(inputs.begin(), inputs.begin() + static_cast<std::ptrdiff_t>(bound.arguments.size()));
  if (bound.filter) made.filter = inputs.back();
  return add_value({.kind = rows::MatchValue::Kind::Aggregate,
                    .type = bound.of_no_rows().is_null() ? made.type.or_null() : made.type,
                    .variable = aggregated_.empty() ? std::nullopt : aggregated_.front(),
                    .aggregate = made},
                   syntax::text_of(call));
}

Expression MatchScope::match_function(const syntax::Expr& call) {
  using Kind = rows::MatchValue::Kind;
  const std::string name = call.text + "()";
  const bool row_time = call.text == "MATCH_ROWTIME";
  if (call.arguments.size() > (row_time ? 1U : 0U))
    throw SqlError(call.location, call.text + (row_time ? " takes at most one argument, a time attribute" : " takes no arguments"));
  if (call.text == "CLASSIFIER")
    return add_value({.kind = Kind::Classifier, .type = rows::DataType::of(rows::TypeId::VarChar).not_null()}, name);
  if (!row_time) return add_value({.kind = Kind::Clock, .type = rows::DataType::of(rows::TypeId::TimestampLtz, 3).not_null()}, name);
  if (!shared_.event_time)
    throw SqlError(call.location, "MATCH_ROWTIME needs ORDER BY event time; with processing time use MATCH_PROCTIME");
  const rows::TypeId type = call.arguments.empty() ? rows::TypeId::Timestamp : shared_.event_time->id;
  return add_value({.kind = Kind::Time, .type = rows::DataType::of(type, 3).not_null()}, name);
}

std::uint32_t MatchScope::add_input(const Expression& value) {
  auto found = std::ranges::find(shared_.inputs, value);
  if (found == shared_.inputs.end()) found = shared_.inputs.insert(found, value);
  return static_cast<std::uint32_t>(found - shared_.inputs.begin());
}

Expression MatchScope::add_value(const rows::MatchValue& value, const std::string& name) {
  auto found = std::ranges::find(formula_.values, value);
  if (found == formula_.values.end()) found = formula_.values.insert(found, value);
  return Expression::column(static_cast<std::uint32_t>(found - formula_.values.begin()), value.type, name);
}

}  // namespace weir::sql
