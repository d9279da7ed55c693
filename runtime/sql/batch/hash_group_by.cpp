#include <weir/sql/hash_group_by.hpp>

#include <algorithm>
#include <utility>

#include <weir/rows/hash_groups.hpp>
#include <weir/sql/fingerprint.hpp>
#include <weir/sql/graph_builder.hpp>

namespace weir::sql {
namespace {

Properties hashed_group_properties(const GroupBy& groups, const HashGroupBy::Spec& spec) {
  const Relation& input = groups.input();
  const ColumnList& keys = spec.groups.keys;
  Properties properties{.columns = groups.columns(), .unique_keys = {first_columns(keys.size())}, .bounded = input.properties().bounded};
  if (spec.output == HashGroupBy::Output::Results) return properties;

  properties.columns.clear();
  properties.unique_keys = {keys};
  const rows::Fields fields = rows::partial_fields_of(aggregate_spec_of(input, spec));
  for (std::size_t i = 0; i < fields.size(); ++i)
    properties.columns.push_back(
        {.name = fields[i].name, .type = fields[i].type, .origin = i < input.width() ? input.columns()[i].origin : ""});
  if (spec.output == HashGroupBy::Output::Both)
    std::ranges::copy(std::span(groups.columns()).subspan(keys.size()), std::back_inserter(properties.columns));
  return properties;
}

}  // namespace

rows::AggregateSpec aggregate_spec_of(const Relation& input, const HashGroupBy::Spec& spec) {
  rows::AggregateSpec aggregate{.input = input.row_type(), .key = {spec.groups.keys, {}}};
  for (const BoundAggregate& call : spec.groups.calls)
    aggregate.calls.push_back(call.in_columns(mapped(call.inputs(), &Expression::index), input));
  if (spec.merges) aggregate.merged = static_cast<std::uint32_t>(input.width() - 1);
  return aggregate;
}

HashGroupBy::HashGroupBy(const RelationPtr& input, const Spec& spec, const Location& location)
    : HashGroupBy(input, spec, std::make_shared<GroupBy>(input, spec.groups, location)) {}

HashGroupBy::HashGroupBy(const RelationPtr& input, Spec spec, std::shared_ptr<const GroupBy> groups)
    : Relation({input}, hashed_group_properties(*groups, spec), groups->location()), spec_(std::move(spec)), groups_(std::move(groups)) {}

std::string HashGroupBy::identity() const {
  return "hash " + groups_->identity() + (spec_.merges ? ";merges;" : ";") + std::to_string(static_cast<int>(spec_.output));
}

RelationFingerprint HashGroupBy::fingerprint(const Fingerprinter& plan) const { return plan.of_whole_rows(*this, identity()); }

std::vector<ColumnList> HashGroupBy::needs(const ColumnList& /*wanted*/) const { return {first_columns(input().width())}; }

Rebuilt HashGroupBy::rebuilt(const ColumnList& /*wanted*/, const std::vector<Rebuilt>& inputs) const {
  return {std::make_shared<HashGroupBy>(inputs.front().relation, spec_, location()), first_columns(width())};
}

Description HashGroupBy::describe() const {
  Description description = groups_->describe();
  description.text = (spec_.output == Output::Partial ? "partial hash " : "hash ") + description.text;
  if (spec_.merges) description.text += ", from partial results";
  description.states.clear();
  if (!spec_.groups.keys.empty()) description.states.push_back({"a row per " + input().text_of(spec_.groups.keys), "until the input ends"});
  return description;
}

RowStream HashGroupBy::build(GraphBuilder& builder) const {
  const ColumnList& keys = spec_.groups.keys;
  RowInput in = grouped_by(builder.stream_of(input()), keys);
  rows::AggregateSpec aggregate = aggregate_spec_of(input(), spec_);
  aggregate.key.partitioned_by = in.partitioned_by;

  const bool stays = std::ranges::count(in.stream.partitioned_by, in.partitioned_by) > 0 || builder.node(in.stream).parallelism == 1;
  if (!stays && rows::can_merge_partial_rows(aggregate)) {
    aggregate.output = rows::make_row_type(rows::partial_fields_of(aggregate));
    in.stream = builder.add(
        {.name = "merge", .make = rows::partial_aggregate(aggregate), .inputs = {forwarded(in.stream)}, .type = aggregate.output});
    aggregate.input = aggregate.output;
    aggregate.merged = static_cast<std::uint32_t>(aggregate.input->fields().size() - 1);
  }
  aggregate.output = row_type();
  const ColumnList places = spec_.output == Output::Results ? inverse_mapping(keys, input().width()) : first_columns(input().width());
  return builder.add({.name = builder.state_name(spec_.output == Output::Partial ? "partial hash group" : "hash group", input(), keys),
                      .make = rows::hash_aggregate({aggregate, spec_.output, spec_.groups.has_row_for_no_rows}),
                      .inputs = {in},
                      .type = aggregate.output,
                      .partitioned_by = surviving_keys({in.partitioned_by}, places)});
}

}  // namespace weir::sql
