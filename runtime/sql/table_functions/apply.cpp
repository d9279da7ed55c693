#include <weir/sql/apply.hpp>

#include <algorithm>
#include <utility>

#include <weir/sql/fingerprint.hpp>
#include <weir/sql/partitions.hpp>
#include <weir/sql/stored_results.hpp>

namespace weir::sql {
namespace {

using Gives = TableFunction::Gives;

class Apply final : public Relation {
 public:
  struct Spec {
    TableFunction function;  // without its tables
    ColumnList keys;
    ColumnList kept;
  };

  Apply(const Relations& inputs, Spec spec, const Location& location)
      : Relation(inputs, properties_of(inputs, spec), location), spec_(std::move(spec)) {}

  const TableFunction& applied() const { return spec_.function; }

  std::string identity() const override {
    const TableFunction& function = spec_.function;
    return "apply " + function.name + ";" + function.identity + ";" + identity_of(function.arguments) + ";" + identity_of(spec_.keys) +
           ";" + identity_of(spec_.kept);
  }
  RelationFingerprint fingerprint(const Fingerprinter& plan) const override {
    const TableFunction& function = spec_.function;
    if (!plan.is_exact()) {
      Fingerprint rule = combined_fingerprint(hash_bytes(function.name), items_at(plan.of(input()).columns, function.arguments));
      for (std::size_t table = 1; table < inputs().size(); ++table) rule = hash_join(rule, plan.of(input(table)).rows());
      RelationFingerprint made = plan.per_row(*this, rule, spec_.kept);
      if (function.gives == Gives::OneForEach) made.base = plan.of(input()).base;
      for (std::size_t column = spec_.kept.size(); column < width(); ++column)
        made.columns[column] = hash_join(rule, hash_bytes(columns()[column].origin));
      return made;
    }
    if (python_step_of(*this) == nullptr) return plan.of_whole_rows(*this, identity());
    // The identity of a Python step holds only within one script.
    return plan.of_whole_rows(*this, function.name + (plan.options().changes_python ? " edited;" : ";") + identity_of(function.arguments) +
                                         ";" + identity_of(spec_.keys) + ";" + identity_of(spec_.kept) +
                                         rows::to_text(rows::DataType::row(function.adds)));
  }

  std::vector<ColumnList> needs(const ColumnList& wanted) const override {
    std::vector<ColumnList> needed{spec_.keys};
    std::ranges::copy(spec_.function.arguments, std::back_inserter(needed.front()));
    for (const std::uint32_t column : given(wanted)) {
      if (column < spec_.kept.size()) needed.front().push_back(spec_.kept[column]);
    }
    for (std::size_t table = 1; table < inputs().size(); ++table) needed.push_back(first_columns(input(table).width()));
    return needed;
  }

  Rebuilt rebuilt(const ColumnList& wanted, const std::vector<Rebuilt>& inputs) const override {
    const ColumnList& mapping = inputs.front().mapping;
    const ColumnList columns = given(wanted);
    Spec spec{spec_.function, renumbered(spec_.keys, mapping), {}};
    spec.function.arguments = renumbered(spec.function.arguments, mapping);
    for (const std::uint32_t column : columns) {
      if (column < spec_.kept.size()) spec.kept.push_back(mapping[spec_.kept[column]]);
    }
    return {std::make_shared<Apply>(mapped(inputs, &Rebuilt::relation), std::move(spec), location()), inverse_mapping(columns, width())};
  }

  Description describe() const override {
    Description description{meaning()};
    if (!spec_.function.arguments.empty()) description.text += " of " + input().text_of(spec_.function.arguments);
    if (spec_.function.state) description.states.push_back(*spec_.function.state);
    const TableFunction& function = spec_.function;
    if (function.by_key || function.tables_are_versions) description.depends_on(Dependency::Kind::ArrivalOrder, function.name);
    else if ((!function.state || function.starts_task) && !function.deterministic)
      description.depends_on(Dependency::Kind::Function, function.name);
    return description;
  }

  RowStream build(GraphBuilder& builder) const override {
    const TableFunction& function = spec_.function;
    const RowStream stream = builder.stream_of(input());
    std::vector<RowInput> partitioned{routed(stream)};
    for (std::size_t table = 1; table < inputs().size(); ++table) {
      const RowStream rows = builder.stream_of(input(table));
      partitioned.push_back(function.tables_are_versions ? builder.versions_of(rows) : broadcast(rows));
    }
    const rows::FunctionLayout layout{.partitioning = {.input = input().row_type(),
                                                       .output = row_type(),
                                                       .key = {spec_.keys, partitioned.front().partitioned_by},
                                                       .stored_key = stored_columns(input(), spec_.keys),
                                                       .stored_values = stored_columns(input(), function.arguments)},
                                      .arguments = function.arguments,
                                      .kept = spec_.kept};
    const std::vector<ColumnList> partitioned_by =
        function.by_key || function.starts_task ? std::vector<ColumnList>{partitioned.front().partitioned_by} : stream.partitioned_by;
    std::string verb = function.name;
    std::ranges::replace(verb, '/', '_');  // a slash would mark the name as that of a state
    return builder.add({.name = function.state ? builder.state_name(meaning()) : verb,
                        .make = function.make(layout),
                        .inputs = std::move(partitioned),
                        .type = layout.partitioning.output,
                        .partitioned_by = surviving_keys(partitioned_by, inverse_mapping(spec_.kept, input().width())),
                        .starts_task = function.starts_task});
  }

 private:
  static Properties properties_of(const Relations& inputs, const Spec& spec) {
    const Relation& input = *inputs.front();
    const TableFunction& function = spec.function;
    Properties properties = input.properties();
    properties.columns.clear();
    for (const std::uint32_t column : spec.kept) {
      const Attribute& kept = input.columns()[column];
      if (function.gives != Gives::OfKeys) properties.columns.push_back(kept);
      else properties.columns.push_back({kept.name, kept.type, kept.origin, kept.time == TimeKind::Event ? kept.time : TimeKind::None});
    }
    for (const rows::Field& field : function.adds) properties.columns.push_back({field.name, field.type, function.name + "." + field.name});
    if (function.gives != Gives::OneForEach) properties.unique_keys.clear();
    properties.unique_keys = surviving_keys(properties.unique_keys, inverse_mapping(spec.kept, input.width()));
    properties.never_late = properties.never_late && function.gives != Gives::OfKeys;
    properties.bounded = std::ranges::all_of(inputs, [](const RelationPtr& each) { return each->properties().bounded; });
    return properties;
  }

  /// A function that starts a task holds rows. They must move with their key at a rescale, or newer rows of the key could overtake them.
  RowInput routed(const RowStream& stream) const {
    if (spec_.function.by_key) return grouped_by(stream, spec_.keys);
    if (!spec_.function.starts_task) return forwarded(stream);
    if (!stream.partitioned_by.empty()) return partitioned_by(stream, stream.partitioned_by.front());
    const Properties& known = input().properties();
    if (known.append_only()) return forwarded(stream);
    return partitioned_by(stream, known.unique_keys.empty() ? first_columns(input().width()) : known.unique_keys.front());
  }

  std::string meaning() const { return spec_.function.name + (spec_.keys.empty() ? "" : " by " + input().text_of(spec_.keys)); }

  /// Returns the wanted columns plus those that the operator always produces.
  ColumnList given(ColumnList wanted) const {
    const std::size_t first = spec_.function.gives == Gives::OfKeys ? 0 : spec_.kept.size();
    for (std::size_t column = first; column < width(); ++column) wanted.push_back(static_cast<std::uint32_t>(column));
    return as_set(std::move(wanted));
  }

  Spec spec_;
};

ColumnList kept_by(const TableFunction& function, const Relation& input, const ColumnList& keys) {
  if (function.gives == Gives::OwnRows) return {};
  if (function.gives != Gives::OfKeys) return first_columns(input.width());
  ColumnList kept = keys;
  if (const auto time = event_time_column(input)) kept.push_back(*time);
  return kept;
}

}  // namespace

RelationPtr apply_table_function(const RelationPtr& input, ColumnList keys, TableFunction function, const Location& location) {
  const bool takes_changes = function.deterministic && !function.by_key && function.gives != Gives::OwnRows;
  const bool stores_results = !takes_changes && function.may_store_results && !input->properties().append_only();
  if (!takes_changes && !stores_results) input->require_append_only(function.name, location);
  Relations inputs = std::exchange(function.tables, {});
  inputs.insert(inputs.begin(), input);
  ColumnList kept = kept_by(function, *input, keys);
  const std::string name = function.name;
  const RelationPtr result = std::make_shared<Apply>(inputs, Apply::Spec{std::move(function), std::move(keys), std::move(kept)}, location);
  return stores_results ? with_stored_results(result, name) : result;
}

const TableFunction* python_step_of(const Relation& relation) {
  const auto* apply = dynamic_cast<const Apply*>(&relation);
  return apply != nullptr && apply->applied().is_python_step ? &apply->applied() : nullptr;
}

std::optional<std::uint32_t> event_time_column(const Relation& relation) {
  const auto found = std::ranges::find(relation.columns(), TimeKind::Event, &Attribute::time);
  if (found == relation.columns().end()) return std::nullopt;
  return static_cast<std::uint32_t>(found - relation.columns().begin());
}

}  // namespace weir::sql
