#include <weir/sql/unnest.hpp>

#include <weir/rows/unnest_rows.hpp>
#include <weir/sql/fingerprint.hpp>
#include <weir/sql/graph_builder.hpp>

namespace weir::sql {
namespace {

Properties unnest_properties(const Relation& input, const rows::UnnestSpec& spec) {
  Properties properties = input.properties();
  properties.columns.clear();
  for (const std::uint32_t column : spec.kept) properties.columns.push_back(input.columns()[column]);
  const std::string& origin = input.columns()[spec.list].origin;
  const rows::Fields fields = rows::element_fields(spec.list_type);
  for (const std::uint32_t part : spec.parts) {
    const rows::Field& field = fields[part];
    properties.columns.push_back({field.name, field.type, origin + (field.name.empty() ? "[]" : "[]." + field.name)});
  }
  properties.unique_keys =
      spec.ordinal ? surviving_keys(properties.unique_keys, inverse_mapping(spec.kept, input.width())) : std::vector<ColumnList>();
  for (ColumnList& key : properties.unique_keys) key.push_back(static_cast<std::uint32_t>(properties.columns.size()));
  if (spec.ordinal) properties.columns.push_back({"ORDINALITY", rows::DataType::of(rows::TypeId::Int).not_null(), "place in " + origin});
  for (std::size_t column = spec.kept.size(); spec.keeps_empty && column < properties.columns.size(); ++column) {
    properties.columns[column] = properties.columns[column].or_null();
  }
  return properties;
}

class Unnest final : public Relation {
 public:
  Unnest(const RelationPtr& input, rows::UnnestSpec spec, const Location& location)
      : Relation({input}, unnest_properties(*input, spec), location), spec_(std::move(spec)) {}

  std::string identity() const override {
    return "unnest " + std::to_string(spec_.list) + ";" + identity_of(spec_.kept) + ";" + identity_of(spec_.parts) +
           (spec_.ordinal ? " ordinal" : "") + (spec_.keeps_empty ? " left" : "") +
           (spec_.condition ? " on " + rows::identity_of(*spec_.condition) : "");
  }
  RelationFingerprint fingerprint(const Fingerprinter& plan) const override {
    const Fingerprint rule = hash_join(hash_bytes(spec_.keeps_empty ? "left unnest" : "unnest"), plan.of(input()).columns[spec_.list]);
    RelationFingerprint made = plan.per_row(*this, rule, spec_.kept);
    made.columns.resize(spec_.kept.size());
    for (const std::uint32_t part : spec_.parts) made.columns.push_back(hash_join(made.base, part));
    if (spec_.ordinal) made.columns.push_back(hash_join(made.base, kNoColumn));
    if (spec_.condition) made.base = combined_fingerprint(made.base, plan.of_conjuncts(*spec_.condition, made.columns));
    return made;
  }

  std::vector<ColumnList> needs(const ColumnList& wanted) const override {
    ColumnList needed{spec_.list};
    for (const std::uint32_t column : with_tested(wanted)) {
      if (column < spec_.kept.size()) needed.push_back(spec_.kept[column]);
    }
    return {needed};
  }

  Rebuilt rebuilt(const ColumnList& wanted, const std::vector<Rebuilt>& inputs) const override {
    const ColumnList& mapping = inputs.front().mapping;
    rows::UnnestSpec spec{.list = mapping[spec_.list], .list_type = spec_.list_type, .keeps_empty = spec_.keeps_empty};
    const ColumnList given = with_tested(wanted);
    const ColumnList moved = inverse_mapping(given, width());
    if (spec_.condition) spec.condition = rows::renumber(*spec_.condition, moved);
    for (const std::uint32_t column : given) {
      if (column < spec_.kept.size()) spec.kept.push_back(mapping[spec_.kept[column]]);
      else if (column < spec_.kept.size() + spec_.parts.size()) spec.parts.push_back(spec_.parts[column - spec_.kept.size()]);
      else spec.ordinal = true;
    }
    return {std::make_shared<Unnest>(inputs.front().relation, std::move(spec), location()), moved};
  }

  std::vector<InputFilter> filters_below(const Expression& conjunct) const override {
    const ColumnList named = rows::columns_of(conjunct);
    // A conjunct that can fail must not be evaluated on rows whose collections are empty, which UNNEST would have dropped.
    if ((!named.empty() && named.back() >= spec_.kept.size()) || (conjunct.is_guarded() && !spec_.keeps_empty)) return {};
    return {{0, rows::renumber(conjunct, spec_.kept)}};
  }

  Description describe() const override {
    return {(spec_.keeps_empty ? "left unnest " : "unnest ") + input().columns()[spec_.list].origin +
            (spec_.condition ? " on " + text_of(*spec_.condition) : "")};
  }

  RowStream build(GraphBuilder& builder) const override {
    const RowStream in = builder.stream_of(input());
    rows::UnnestSpec spec = spec_;
    spec.output = row_type();
    return builder.add({.name = "unnest",
                        .make = rows::unnest_rows(spec),
                        .inputs = {forwarded(in)},
                        .type = spec.output,
                        .partitioned_by = surviving_keys(in.partitioned_by, inverse_mapping(spec_.kept, input().width()))});
  }

 private:
  /// Returns the wanted columns plus those that the condition reads.
  ColumnList with_tested(ColumnList wanted) const {
    if (spec_.condition) add_columns(wanted, *spec_.condition);
    return as_set(std::move(wanted));
  }

  rows::UnnestSpec spec_;  // its `output` is not set
};

}  // namespace

RelationPtr unnested(const RelationPtr& input, const UnnestClause& clause, const Location& location) {
  const rows::DataType& type = input->columns()[clause.list].type;
  const rows::UnnestSpec spec{.list = clause.list,
                              .list_type = type,
                              .kept = first_columns(input->width()),
                              .parts = first_columns(rows::element_fields(type).size()),
                              .ordinal = clause.ordinal,
                              .keeps_empty = clause.keeps_empty,
                              .condition = clause.condition && !clause.condition->is_true() ? clause.condition : std::nullopt};
  if (spec.condition && !spec.condition->is_deterministic() && !input->properties().append_only())
    throw SqlError(location,
                   "the ON clause of this UNNEST is non-deterministic (it calls RAND, NOW or a similar function) and its input is "
                   "updating, so a retraction might not match the same rows");
  return std::make_shared<Unnest>(input, spec, location);
}

}  // namespace weir::sql
