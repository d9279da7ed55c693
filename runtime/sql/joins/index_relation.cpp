#include <weir/sql/index_relation.hpp>

#include <weir/base/mapped.hpp>
#include <weir/rows/shared_index.hpp>
#include <weir/sql/fingerprint.hpp>
#include <weir/sql/graph_builder.hpp>
#include <weir/sql/join_text.hpp>
#include <weir/state/shared_state.hpp>

namespace weir::sql {

std::string SharedIndex::name() const {
  const std::string filter = spec_.filter.empty() ? "" : " where " + spec_.filter;
  return std::string(kSharedIndexPrefix) + text_of(spec_.stored) + " by " + text_of(spec_.key) + spec_.derivation + filter;
}

std::string SharedIndex::identity() const {
  return (spec_.has_bounded_readers ? "bounded index " : "index ") + identity_of(spec_.key) + " " + identity_of(spec_.stored) + " " +
         std::to_string(spec_.time_to_live.value_or(Duration(0)).count()) + " " + spec_.filter;
}

RelationFingerprint SharedIndex::fingerprint(const Fingerprinter& plan) const {
  const RelationFingerprint& below = plan.of(input());
  const Fingerprint base = hash_join(hash_join(hash_bytes("index"), below.rows()), plan.of_ttl(spec_.time_to_live));
  return {.base = combined_fingerprint(base, items_at(below.columns, spec_.key)), .columns = below.columns};
}

Rebuilt SharedIndex::rebuilt(const ColumnList& /*wanted*/, const std::vector<Rebuilt>& inputs) const {
  const auto& [table, mapping] = inputs.front();
  Spec spec = spec_;
  spec.key = renumbered(spec.key, mapping);
  spec.stored = renumbered(spec.stored, mapping);
  return {std::make_shared<SharedIndex>(table, std::move(spec)), mapping};
}

Description SharedIndex::describe() const {
  Description description{"shared index by " + text_of(spec_.key), {{"each row", text_of_ttl(spec_.time_to_live)}}};
  description.expires_after(spec_.time_to_live);
  return description;
}

RowStream SharedIndex::build(GraphBuilder& builder) const {
  RowStream table = builder.stream_of(input());
  table.partitioned_by.clear();  // the index must be the head of a task
  const rows::JoinSide side{table.type, {spec_.key, spec_.key}, shortened("rows (" + text_of(spec_.stored) + ")", 100), true};
  std::vector<MiniBatchInput> consolidated;
  if (table.type->has_signs() && !spec_.time_to_live) consolidated.push_back(consolidated_by(0, spec_.key, properties().unique_keys));
  return builder.add({.name = name(),
                      .make = builder.mini_batched(rows::shared_index(side, spec_.time_to_live), std::move(consolidated)),
                      .inputs = {partitioned_by(table, spec_.key)},
                      .type = table.type});
}

}  // namespace weir::sql
