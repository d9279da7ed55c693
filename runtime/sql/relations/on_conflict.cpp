#include <weir/sql/on_conflict.hpp>

#include <algorithm>
#include <iterator>

#include <weir/rows/key_conflicts.hpp>
#include <weir/sql/changelog_conversion.hpp>
#include <weir/sql/fingerprint.hpp>
#include <weir/sql/partitions.hpp>

namespace weir::sql {
namespace {

Properties on_conflict_properties(Properties properties, const OnConflict::Spec& spec) {
  properties.unique_keys = {spec.key};
  properties.keys_in_order = true;
  if (spec.upserts) properties.changes = Changes::Upserts;
  return properties;
}

}  // namespace

OnConflict::OnConflict(const RelationPtr& input, Spec spec, const Location& location)
    : Relation({input}, on_conflict_properties(input->properties(), spec), location), spec_(std::move(spec)) {}

std::string OnConflict::identity() const {
  return "on conflict " + identity_of(spec_.key) + (spec_.fails ? ";fails" : "") + (spec_.upserts ? ";upserts;" : ";") +
         until_unused_for(spec_.time_to_live) + ";" + spec_.table;
}

RelationFingerprint OnConflict::fingerprint(const Fingerprinter& plan) const { return plan.of_whole_rows(*this, identity()); }

Rebuilt OnConflict::rebuilt(const ColumnList& /*wanted*/, const std::vector<Rebuilt>& inputs) const {
  return {std::make_shared<OnConflict>(inputs.front().relation, spec_, location()), inputs.front().mapping};
}

RelationPtr OnConflict::as_upserts(const ColumnList& /*key*/) const {
  if (properties().append_only()) return nullptr;
  Spec spec = spec_;
  spec.upserts = true;
  return std::make_shared<OnConflict>(inputs().front(), std::move(spec), location());
}

Description OnConflict::describe() const {
  Description description{"on conflict in " + text_of(spec_.key) + (spec_.fails ? " do error" : " do nothing")};
  description.states.push_back({properties().append_only() ? "all keys" : "all current rows", until_unused_for(spec_.time_to_live)});
  description.expires_after(spec_.time_to_live);
  if (!spec_.fails) description.depends_on(Dependency::Kind::ArrivalOrder, "rows with the same key in " + spec_.table);
  return description;
}

RowStream OnConflict::build(GraphBuilder& builder) const {
  const Properties& known = input().properties();
  RowStream stream = builder.stream_of(input());
  if (!known.append_only()) {
    ColumnList same_row = spec_.key;
    if (!known.unique_keys.empty()) std::ranges::copy(known.unique_keys.front(), std::back_inserter(same_row));
    stream = add_change_labels(builder, stream, same_row);
  }
  const RowInput in = grouped_by(stream, spec_.key);
  const rows::KeyConflictSpec spec{.output = row_type(),
                                   .key = {spec_.key, in.partitioned_by},
                                   .table = spec_.table,
                                   .fails = spec_.fails,
                                   .bounded = known.bounded,
                                   .upserts = spec_.upserts,
                                   .time_to_live = spec_.time_to_live};
  return builder.add({.name = builder.state_name(known.append_only() ? "written keys" : "conflicting rows", *this, spec_.key),
                      .make = rows::resolve_key_conflicts(spec),
                      .inputs = {in},
                      .type = spec.output,
                      .partitioned_by = {in.partitioned_by}});
}

}  // namespace weir::sql
