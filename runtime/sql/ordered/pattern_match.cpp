#include <weir/sql/pattern_match.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/text.hpp>
#include <weir/sql/fingerprint.hpp>
#include <weir/sql/over_window.hpp>
#include <weir/sql/state_signature.hpp>

namespace weir::sql {
namespace {

Properties properties_of_matches(const Relation& input, const PatternMatch::Spec& spec) {
  Properties properties;
  for (const std::uint32_t key : spec.partitions.keys) properties.columns.push_back(input.columns()[key].without_time());
  properties.columns.insert(properties.columns.end(), spec.measures.begin(), spec.measures.end());
  properties.bounded = input.properties().bounded;
  return properties;
}

std::string identity_of_formula(const rows::MatchFormula& formula) {
  std::string text;
  for (const rows::MatchValue& value : formula.values) {
    text += std::to_string(static_cast<int>(value.kind)) + " " + (value.variable ? std::to_string(*value.variable) : "*") + " " +
            std::to_string(value.column) + (value.from_first ? "f" : "l") + std::to_string(value.offset) + " " +
            std::to_string(value.back) + " " + identity_of(value.aggregate) + ",";
  }
  for (const Expression& expression : formula.expressions)
    text += rows::identity_of(expression) + ":" + rows::to_text(expression.type()) + ";";
  return text;
}

std::string text_of_variable(const rows::PatternVariable& variable) {
  if (variable.least == 1 && variable.most == 1) return variable.name;
  std::string times = "{" + std::to_string(variable.least) + "," + (variable.most ? std::to_string(*variable.most) : "") + "}";
  if (!variable.most && variable.least <= 1) times = variable.least == 0 ? "*" : "+";
  return variable.name + times + (variable.reluctant ? "?" : "");
}

}  // namespace

PatternMatch::PatternMatch(const RelationPtr& input, Spec spec, const Location& location)
    : Relation({input}, properties_of_matches(*input, spec), location), spec_(std::move(spec)) {}

std::string PatternMatch::identity() const {
  const rows::RowPattern& pattern = spec_.pattern;
  std::string all = text() + spec_.partitions.identity() + " " + (spec_.order.column ? std::to_string(*spec_.order.column) : "clock") +
                    (spec_.order.at_end ? " at end " : " ") + std::to_string(static_cast<int>(pattern.skip)) + " " +
                    std::to_string(pattern.skip_to) + " " + std::to_string(pattern.within.value_or(Duration(0)).count());
  for (const rows::PatternVariable& variable : pattern.variables) all += "|" + identity_of_formula(variable.condition);
  return all + "|" + identity_of_formula(pattern.measures);
}

RelationFingerprint PatternMatch::fingerprint(const Fingerprinter& plan) const {
  RelationFingerprint made = plan.of_whole_rows(*this, identity());
  if (plan.is_exact()) return made;
  // The origin of a measure is only its name.
  const auto& measures = spec_.pattern.measures;
  const Fingerprints values = mapped(measures.values, [&](const auto& value) { return hash_bytes(text_of_match_value(value, *this)); });
  std::ranges::copy_backward(plan.of(measures.expressions, values), made.columns.end());
  return made;
}

std::vector<ColumnList> PatternMatch::needs(const ColumnList&) const {
  ColumnList needed = spec_.partitions.columns();
  if (spec_.order.column) needed.push_back(*spec_.order.column);
  for_each_match_value(spec_.pattern, [&](const rows::MatchValue& value) {
    if (value.kind == rows::MatchValue::Kind::Column) needed.push_back(value.column);
    std::ranges::copy(columns_of(value.aggregate), std::back_inserter(needed));
  });
  return {needed};
}

Rebuilt PatternMatch::rebuilt(const ColumnList&, const std::vector<Rebuilt>& inputs) const {
  const ColumnList& mapping = inputs.front().mapping;
  Spec spec = spec_;
  spec.partitions = spec.partitions.renumbered(mapping);
  spec.order.then_by = spec.partitions.order.columns;
  if (spec.order.column) spec.order.column = mapping[*spec.order.column];
  for_each_match_value(spec.pattern, [&](rows::MatchValue& value) {
    if (value.kind == rows::MatchValue::Kind::Column) value.column = mapping[value.column];
    value.aggregate = renumbered(value.aggregate, mapping);
  });
  return {std::make_shared<PatternMatch>(inputs.front().relation, std::move(spec), location()), first_columns(width())};
}

std::vector<InputFilter> PatternMatch::filters_below(const Expression& conjunct) const {
  const ColumnList named = rows::columns_of(conjunct);
  if (!named.empty() && named.back() >= spec_.partitions.keys.size()) return {};
  return {{0, rows::renumber(conjunct, spec_.partitions.keys)}};
}

std::string PatternMatch::text() const {
  std::string variables;
  for (const rows::PatternVariable& variable : spec_.pattern.variables)
    variables += (variables.empty() ? "" : " ") + text_of_variable(variable);
  Partitions whole = spec_.partitions;
  if (spec_.order.column) whole.order.columns.insert(whole.order.columns.begin(), {*spec_.order.column});
  else whole = {.keys = whole.keys, .by_arrival = true};
  return "match (" + variables + ")" + whole.text(input());
}

Description PatternMatch::describe() const {
  const std::optional<Duration>& within = spec_.pattern.within;
  Description description{text(),
                          {{"the rows of partial matches", within ? "for at most " + to_text(*within) : "until they complete or fail"}}};
  bool looks_before = false;
  for_each_match_value(spec_.pattern, [&](const rows::MatchValue& value) { looks_before = looks_before || value.back > 0; });
  if (looks_before && !spec_.partitions.keys.empty())
    description.states.push_back({"the rows for PREV" + spec_.partitions.per_key(input())});
  if (spec_.order.column) description.states.push_back({"all rows", "until the watermark reaches them"});
  if (spec_.order.column) description.depends_on(Dependency::Kind::ArrivalOrder, "ties in MATCH_RECOGNIZE");
  else description.depends_on(Dependency::Kind::ProcessingTime, "MATCH_RECOGNIZE");
  return description;
}

RowStream PatternMatch::build(GraphBuilder& builder) const {
  input().require_append_only("MATCH_RECOGNIZE", location());
  PartitionedStep step = PartitionedStep::of(builder, *this, spec_.partitions);
  std::int64_t back = 0;
  for_each_match_value(spec_.pattern, [&](const rows::MatchValue& value) { back = std::max(back, value.back); });
  if (back > 0) step.partitioning.stored_values += ", " + std::to_string(back) + " of them for PREV";
  return builder.add(
      {.name = builder.state_name(text()),
       .make = rows::match_rows(step.partitioning, spec_.order, spec_.pattern),
       .inputs = {step.input},
       .type = step.partitioning.output,
       .partitioned_by = surviving_keys({step.input.partitioned_by}, inverse_mapping(spec_.partitions.keys, input().width()))});
}

}  // namespace weir::sql
