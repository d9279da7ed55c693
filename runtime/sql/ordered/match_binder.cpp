// Binds MATCH_RECOGNIZE. Pattern features that Flink rejects are rejected here too, with a message that names them.
#include <algorithm>
#include <utility>

#include <weir/rows/calls.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/clauses.hpp>
#include <weir/sql/match_scope.hpp>
#include <weir/sql/over_window.hpp>
#include <weir/sql/pattern_match.hpp>

namespace weir::sql {
namespace {

class MatchBinder {
 public:
  MatchBinder(QueryBinder& binder, const syntax::Match& match, Block input) : binder_(binder), match_(match), input_(std::move(input)) {}

  RelationPtr bind() && {
    if (match_.all_rows)
      throw SqlError(sqlstate::kFeatureNotSupported, match_.location, "Weir does not support ALL ROWS PER MATCH; use ONE ROW PER MATCH");
    input_.relation->require_append_only("MATCH_RECOGNIZE", match_.location);
    bind_partitions();
    bind_pattern();
    bind_skip();
    bind_within();
    bind_formulas();
    spec_.pattern.where = match_.location.where();
    const RelationPtr matches = std::make_shared<PatternMatch>(input_.relation, spec_, match_.location);
    return projected(matches, matches->all_columns(), std::move(names_), match_.location);
  }

 private:
  ColumnList as_columns(const Expressions& values) {
    Extended wider = extended(input_.relation, values, match_.location);
    input_.relation = std::move(wider.relation);
    return std::move(wider.columns);
  }

  void bind_partitions() {
    Expressions keys;
    for (const syntax::Expr& key : match_.partition_by) {
      Expression value = binder_.bind(key, input_, "PARTITION BY");
      if (std::ranges::find(keys, value) != keys.end()) throw SqlError(key.location, "PARTITION BY has this column twice");
      names_.push_back(key.kind == syntax::Expr::Kind::Name ? key.path.back().text : "EXPR$" + std::to_string(keys.size()));
      keys.push_back(std::move(value));
    }
    Expressions sorted;
    for (const syntax::SortKey& key : match_.order_by) sorted.push_back(binder_.bind(key.value, input_, "ORDER BY"));
    const ColumnList key_columns = as_columns(keys);
    const ColumnList order = as_columns(sorted);
    bind_time(order);
    spec_.partitions = Partitions::of(*input_.relation, key_columns, {match_.order_by.begin() + 1, match_.order_by.end()},
                                      {order.begin() + 1, order.end()});
    spec_.order.then_by = spec_.partitions.order.columns;
  }

  void bind_time(const ColumnList& order) {
    const std::string wanted =
        "the ORDER BY of MATCH_RECOGNIZE must begin with a time attribute, ascending: a column with a WATERMARK, or PROCTIME()";
    if (order.empty()) throw SqlError(match_.location, wanted);
    const Attribute& time = input_.relation->columns()[order.front()];
    const bool in_milliseconds = time.type.is_timestamp() && time.type.storage() == rows::Storage::Int64;
    spec_.order.at_end = binder_.settings().batch && time.time != TimeKind::Processing;
    if (match_.order_by.front().descending || !in_milliseconds || (time.time == TimeKind::None && !spec_.order.at_end)) {
      throw SqlError(match_.order_by.front().value.location, wanted);
    }
    if (time.time != TimeKind::Processing) spec_.order.column = order.front();
  }

  void bind_pattern() {
    add_variables(match_.pattern);
    const std::vector<rows::PatternVariable>& variables = spec_.pattern.variables;
    if (std::ranges::all_of(variables, [](const rows::PatternVariable& variable) { return variable.least == 0; })) {
      throw SqlError(match_.pattern.location, "the pattern allows an empty match; at least one of its variables must be required");
    }
    if (variables.back().is_greedy()) {
      throw SqlError(last_location_,
                     "a pattern cannot end with a greedy quantifier; add a '?' to it, or a variable for the row that ends the run");
    }
  }

  void add_variables(const syntax::Pattern& pattern) {
    if (pattern.kind == syntax::Pattern::Kind::Alternatives)
      throw SqlError(sqlstate::kFeatureNotSupported, pattern.location, "Weir does not support alternation in a pattern");
    if (pattern.kind == syntax::Pattern::Kind::Sequence) {
      if (pattern.least != 1 || pattern.most != 1)
        throw SqlError(sqlstate::kFeatureNotSupported, pattern.location, "Weir does not support a quantifier on a group in a pattern");
      for (const syntax::Pattern& part : pattern.parts) add_variables(part);
      return;
    }
    std::vector<rows::PatternVariable>& variables = spec_.pattern.variables;
    const std::string& name = pattern.variable.text;
    if (std::ranges::find(variables, name, &rows::PatternVariable::name) != variables.end()) {
      throw SqlError(pattern.location, "the pattern has " + name + " twice; define another variable with the same condition");
    }
    if (variables.size() == rows::kMostPatternVariables) {
      throw SqlError(pattern.location, "a pattern can have at most " + std::to_string(rows::kMostPatternVariables) + " variables");
    }
    if (pattern.most && (*pattern.most < pattern.least || *pattern.most == 0))
      throw SqlError(pattern.location, "the quantifier allows no rows");
    if (pattern.reluctant && pattern.least == 0 && pattern.most == 1)
      throw SqlError(sqlstate::kFeatureNotSupported, pattern.location, "Weir does not support reluctant optional variables");
    repeats_ += std::min(pattern.most.value_or(pattern.least), rows::kMostPatternRepeats + 1);
    if (repeats_ > rows::kMostPatternRepeats) {
      throw SqlError(pattern.location,
                     "the bounds of a pattern's quantifiers can add up to at most " + std::to_string(rows::kMostPatternRepeats));
    }
    variables.push_back({name, pattern.least, pattern.most, pattern.reluctant, {.expressions = {rows::boolean_of(true)}}});
    last_location_ = pattern.location;
  }

  std::uint32_t variable_called(const syntax::Name& name) const {
    const std::vector<std::string> names = mapped(spec_.pattern.variables, &rows::PatternVariable::name);
    const auto found = std::ranges::find(names, name.text);
    if (found == names.end())
      throw SqlError(name.location, "the pattern has no variable '" + name.text + "'" + did_you_mean(name.text, names));
    return static_cast<std::uint32_t>(found - names.begin());
  }

  void bind_skip() {
    using Skip = rows::RowPattern::Skip;
    switch (match_.skip) {
      case syntax::Match::Skip::ToNextRow: spec_.pattern.skip = Skip::ToNextRow; return;
      case syntax::Match::Skip::PastLastRow: spec_.pattern.skip = Skip::PastLastRow; return;
      case syntax::Match::Skip::ToFirst: spec_.pattern.skip = Skip::ToFirst; break;
      case syntax::Match::Skip::ToLast: spec_.pattern.skip = Skip::ToLast; break;
    }
    spec_.pattern.skip_to = variable_called(match_.skip_to);
  }

  void bind_within() {
    if (!match_.within) return;
    const Expression given = bind_constant(*match_.within, binder_.context(), "WITHIN");
    if (given.is_null() || given.type().id != rows::TypeId::IntervalMillis || given.value().integer() < 0) {
      throw SqlError(match_.within->location, "WITHIN needs a non-negative day-time interval");
    }
    if (given.value().integer() > 0) spec_.pattern.within = Duration(static_cast<std::int64_t>(given.value().integer()));
  }

  void bind_formulas() {
    MatchScope::Shared shared{binder_.context(), input_, spec_.pattern.variables, std::nullopt};
    if (spec_.order.column) shared.event_time = input_.relation->columns()[*spec_.order.column].type;
    std::vector<bool> defined(spec_.pattern.variables.size());
    for (const syntax::Item& definition : match_.definitions) {
      const std::uint32_t variable = variable_called(definition.alias);
      if (defined[variable]) throw SqlError(definition.alias.location, definition.alias.text + " is defined twice");
      defined[variable] = true;
      rows::MatchFormula& formula = spec_.pattern.variables[variable].condition;
      MatchScope scope(shared, variable, formula);
      formula.expressions = {bind_condition(definition.value, scope, binder_.context(), "DEFINE")};
    }
    MatchScope scope(shared, std::nullopt, spec_.pattern.measures);
    for (const syntax::Item& measure : match_.measures) add_measure(measure, bind_expression(measure.value, scope, binder_.context()));
    if (names_.empty()) throw SqlError(match_.location, "MATCH_RECOGNIZE needs MEASURES or PARTITION BY, or its rows have no columns");
    const ColumnList columns = as_columns(shared.inputs);
    for_each_match_value(spec_.pattern, [&](rows::MatchValue& value) {
      if (value.kind == rows::MatchValue::Kind::Column) value.column = columns[value.column];
      value.aggregate = renumbered(value.aggregate, columns);
    });
  }

  void add_measure(const syntax::Item& measure, const Expression& value) {
    if (std::ranges::find(names_, measure.alias.text) != names_.end()) {
      throw SqlError(measure.alias.location, "the result of MATCH_RECOGNIZE already has a column '" + measure.alias.text + "'");
    }
    rows::MatchFormula& measures = spec_.pattern.measures;
    Attribute column{.name = measure.alias.text, .type = value.type(), .origin = syntax::text_of(measure.value)};
    const rows::MatchValue::Kind kind = value.is_column() ? measures.values[value.index()].kind : rows::MatchValue::Kind::Column;
    if (kind == rows::MatchValue::Kind::Time) column.time = TimeKind::Event;
    if (kind == rows::MatchValue::Kind::Clock) column.time = TimeKind::Processing;
    names_.push_back(column.name);
    spec_.measures.push_back(std::move(column));
    measures.expressions.push_back(value);
  }

  QueryBinder& binder_;
  const syntax::Match& match_;
  Block input_;
  PatternMatch::Spec spec_;
  std::vector<std::string> names_;  // the names of the result's columns
  std::int64_t repeats_ = 0;
  Location last_location_;  // the location of the last variable
};

}  // namespace

RelationPtr bind_match(QueryBinder& binder, const syntax::From& from, Block input) {
  return MatchBinder(binder, *from.match, std::move(input)).bind();
}

}  // namespace weir::sql
