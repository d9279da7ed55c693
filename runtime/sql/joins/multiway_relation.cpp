#include <weir/sql/multiway_relation.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/mapped.hpp>
#include <weir/rows/calls.hpp>
#include <weir/rows/multiway_join.hpp>
#include <weir/sql/fingerprint.hpp>
#include <weir/sql/graph_builder.hpp>
#include <weir/sql/join_text.hpp>

namespace weir::sql {
namespace {

/// Returns those of the columns that belong to an input, as a set of its own indexes.
ColumnList columns_of_input(const MultiwayJoin::Spec& spec, std::size_t input, const ColumnList& columns) {
  const std::uint32_t first = spec.first_column(input);
  ColumnList own;
  for (const std::uint32_t column : columns) {
    if (column - first < spec.inputs[input].relation->width()) own.push_back(column - first);
  }
  return as_set(std::move(own));
}

ColumnList columns_tested_by(const MultiwayJoin::Spec& spec) { return rows::columns_of(rows::all_of(spec.rest)); }

/// One input of the operator: the columns that the condition reads, the other columns of the result, and the rest of the key.
struct ProjectedInput {
  RowStream stream;
  ColumnList stored;  // as columns of the input's relation
  rows::MultiwayJoinSpec::Input spec;
};

ProjectedInput project_input(GraphBuilder& builder, const MultiwayJoin::Spec& spec, std::size_t number) {
  const MultiwayJoin::Input& input = spec.inputs[number];
  const Relation& relation = *input.relation;
  ColumnList stored = columns_of_input(spec, number, columns_tested_by(spec));
  const std::size_t tested = stored.size();
  for (const std::uint32_t column : columns_of_input(spec, number, spec.results)) {
    if (std::ranges::count(stored, column) == 0) stored.push_back(column);
  }
  Expressions values = items_at(relation.all_columns(), stored);
  rows::Fields fields = items_at(relation.fields(), stored);
  ColumnList key;
  for (const Expression& value : input.key) {
    const auto found = value.is_column() ? std::ranges::find(stored, value.index()) : stored.end();
    key.push_back(static_cast<std::uint32_t>(found != stored.end() ? found - stored.begin() : std::ssize(values)));
    if (found != stored.end()) continue;
    values.push_back(value);
    fields.push_back({value.is_column() ? relation.columns()[value.index()].name : shortened(relation.text_of(value), 60), value.type()});
  }
  RowStream stream = builder.stream_of(relation);
  if (values != relation.all_columns())
    stream = builder.add_calc(stream, rows::boolean_of(true), values, rows::make_row_type(std::move(fields), stream.type->signs()));
  const std::string state = shortened("input " + std::to_string(number + 1) + " (" + relation.text_of(stored) + ")", 100);
  return {stream, stored, {stream.type, std::move(key), stored.size(), tested, state, input.time_to_live}};
}

}  // namespace

std::uint32_t MultiwayJoin::Spec::first_column(std::size_t input) const {
  std::size_t first = 0;
  for (std::size_t i = 0; i < input; ++i) first += inputs[i].relation->width();
  return static_cast<std::uint32_t>(first);
}

std::string MultiwayJoin::Spec::text_of(const Expression& expression) const {
  std::vector<std::string> origins;
  for (const Input& input : inputs) {
    for (const Attribute& column : input.relation->columns()) origins.push_back(column.origin);
  }
  return rows::to_text(expression, origins);
}

std::vector<std::string> MultiwayJoin::Spec::key_texts() const {
  return mapped(first_columns(key_size()), [&](std::uint32_t position) {
    return weir::joined(mapped(inputs, [&](const Input& input) { return input.relation->text_of(input.key[position]); }), " = ");
  });
}

void MultiwayJoin::Spec::permute_key(const ColumnList& order) {
  for (Input& input : inputs) input.key = items_at(input.key, order);
}

void MultiwayJoin::Spec::sort_key() {
  const std::vector<std::string> texts = key_texts();
  ColumnList order = first_columns(key_size());
  std::ranges::sort(order, {}, [&](std::uint32_t position) { return std::pair(texts[position], position); });
  permute_key(order);
}

MultiwayJoin::MultiwayJoin(Spec spec, Properties properties, const Location& location)
    : Relation(mapped(spec.inputs, &Input::relation), std::move(properties), location), spec_(std::move(spec)) {}

std::string MultiwayJoin::identity() const {
  std::string text = "multi-way join " + rows::identity_of(rows::all_of(spec_.rest)) + " " + identity_of(spec_.results);
  for (const Input& input : spec_.inputs) {
    for (const Expression& value : input.key) text += " " + rows::identity_of(value);
    text += " " + std::to_string(input.time_to_live.value_or(Duration(0)).count());
  }
  return text;
}

RelationFingerprint MultiwayJoin::fingerprint(const Fingerprinter& plan) const {
  Fingerprint base = hash_bytes("multi-way join");
  Fingerprints all;
  for (std::size_t number = 0; number < spec_.inputs.size(); ++number) {
    const Input& one = spec_.inputs[number];
    const RelationFingerprint& below = plan.of(*one.relation);
    base = combined_fingerprint(hash_join(hash_join(base, below.rows()), plan.of_ttl(one.time_to_live)), plan.of(one.key, below.columns));
    for (const Fingerprint column : below.columns) all.push_back(hash_join(number, column));
  }
  return {.base = combined_fingerprint(base, plan.of_conjuncts(rows::all_of(spec_.rest), all)), .columns = items_at(all, spec_.results)};
}

/// It keeps all of its columns, since it is made after they have been pruned.
std::vector<ColumnList> MultiwayJoin::needs(const ColumnList& /*wanted*/) const {
  ColumnList read = columns_tested_by(spec_);
  read.insert(read.end(), spec_.results.begin(), spec_.results.end());
  return mapped(first_columns(spec_.inputs.size()), [&](std::uint32_t input) {
    ColumnList needed = columns_of_input(spec_, input, read);
    for (const Expression& value : spec_.inputs[input].key) add_columns(needed, value);
    return needed;
  });
}

Rebuilt MultiwayJoin::rebuilt(const ColumnList& /*wanted*/, const std::vector<Rebuilt>& inputs) const {
  Spec spec = spec_;
  ColumnList mapping;
  for (std::size_t i = 0; i < inputs.size(); ++i) {
    spec.inputs[i].relation = inputs[i].relation;
    for (Expression& value : spec.inputs[i].key) value = rows::renumber(value, inputs[i].mapping);
    const std::uint32_t first = spec.first_column(i);
    for (const std::uint32_t index : inputs[i].mapping) mapping.push_back(index == kNoColumn ? index : index + first);
  }
  for (Expression& conjunct : spec.rest) conjunct = rows::renumber(conjunct, mapping);
  spec.results = renumbered(spec.results, mapping);
  return {std::make_shared<MultiwayJoin>(std::move(spec), properties(), location()), first_columns(width())};
}

Description MultiwayJoin::describe() const {
  Description description{"multi-way join on " + weir::joined(spec_.key_texts(), " AND ")};
  if (!spec_.rest.empty()) description.text += " where " + spec_.text_of(rows::all_of(spec_.rest));
  for (std::size_t i = 0; i < spec_.inputs.size(); ++i) {
    description.expires_after(spec_.inputs[i].time_to_live);
    description.states.push_back({"each row of input " + std::to_string(i + 1), text_of_ttl(spec_.inputs[i].time_to_live)});
  }
  return description;
}

RowStream MultiwayJoin::build(GraphBuilder& builder) const {
  // The wording of the name must not change.
  NewOperator made{builder.state_name("multi-way join " + weir::joined(spec_.key_texts(), ", ")), {}, {}, row_type()};
  rows::MultiwayJoinSpec spec{.inputs = {}, .condition = {}, .results = {}, .output = made.type};
  ColumnList stored;
  std::vector<ColumnList> keys;  // those that consist of columns
  for (std::size_t i = 0; i < spec_.inputs.size(); ++i) {
    ProjectedInput input = project_input(builder, spec_, i);
    const std::uint32_t first = spec_.first_column(i);
    for (const std::uint32_t column : input.stored) stored.push_back(first + column);
    if (std::ranges::all_of(spec_.inputs[i].key, &Expression::is_column))
      keys.push_back(mapped(spec_.inputs[i].key, [first](const Expression& value) { return first + value.index(); }));
    made.inputs.push_back(partitioned_by(input.stream, input.spec.key));
    spec.inputs.push_back(std::move(input.spec));
  }
  const std::size_t columns = spec_.first_column(spec_.inputs.size());
  spec.condition = rows::renumber(rows::all_of(spec_.rest), inverse_mapping(stored, columns));
  spec.results = renumbered(spec_.results, inverse_mapping(stored, columns));
  made.make = rows::multiway_join(std::move(spec));
  made.partitioned_by = surviving_keys(keys, inverse_mapping(spec_.results, columns));
  return builder.add(std::move(made));
}

}  // namespace weir::sql
