#include <weir/sql/star_relation.hpp>

#include <weir/base/mapped.hpp>
#include <weir/rows/calc_operator.hpp>
#include <weir/rows/calls.hpp>
#include <weir/rows/consolidation.hpp>
#include <weir/sql/fingerprint.hpp>
#include <weir/sql/graph_builder.hpp>
#include <weir/sql/join_text.hpp>

namespace weir::sql {

StarJoin::StarJoin(Relations inputs, Spec spec, const Relation& replaced)
    : Relation(std::move(inputs), replaced.properties(), replaced.location()), spec_(std::move(spec)) {}

std::string StarJoin::identity() const {
  std::string text = "star join " + identity_of(spec_.results);
  for (const rows::StarLink& link : spec_.links) {
    text += (link.is_outer ? " left " : " inner ") + identity_of(link.key) + " " + std::to_string(link.parent) + " " +
            identity_of(link.parent_key);
    text += " " + std::to_string(link.time_to_live.value_or(Duration(0)).count());
  }
  return text;
}

RelationFingerprint StarJoin::fingerprint(const Fingerprinter& plan) const {
  Fingerprint base = hash_bytes("star join");
  Fingerprints all;
  for (std::size_t number = 0; number < inputs().size(); ++number) {
    const rows::StarLink& link = spec_.links[number];
    const RelationFingerprint& below = plan.of(input(number));
    base = combined_fingerprint(base, Fingerprints{below.rows(), plan.of_ttl(link.time_to_live), link.parent, link.is_outer ? 1U : 0U});
    base = combined_fingerprint(base, items_at(below.columns, link.key));
    base = combined_fingerprint(base, items_at(plan.of(input(link.parent)).columns, link.parent_key));
    for (const Fingerprint column : below.columns) all.push_back(hash_join(number, column));
  }
  return {.base = base, .columns = items_at(all, spec_.results)};
}

std::vector<ColumnList> StarJoin::needs(const ColumnList& /*wanted*/) const {
  return mapped(inputs(), [](const RelationPtr& one) { return first_columns(one->width()); });
}

Rebuilt StarJoin::rebuilt(const ColumnList& /*wanted*/, const std::vector<Rebuilt>& inputs) const {
  return {std::make_shared<StarJoin>(mapped(inputs, &Rebuilt::relation), spec_, *this), first_columns(width())};
}

/// The wording is part of the state's name, and must not change.
std::string StarJoin::text_of_links() const {
  std::vector<std::string> texts;
  for (std::size_t number = 1; number < inputs().size(); ++number) {
    const rows::StarLink& link = spec_.links[number];
    texts.push_back((link.is_outer ? "left " : "") + input(link.parent).text_of(link.parent_key) + " = " + input(number).text_of(link.key));
  }
  return weir::joined(texts, "; ");
}

/// The name changes whenever the stored rows, their partitioning or their indexes would mean something else.
std::string StarJoin::table_name(std::uint32_t number) const {
  const rows::StarLink& own = spec_.links[number];
  std::string keys = identity_of(own.key);
  for (std::size_t child = 1; child < inputs().size(); ++child) {
    const rows::StarLink& link = spec_.links[child];
    if (link.is_broadcast && link.parent == number) keys += "; " + identity_of(link.parent_key) + " for input " + std::to_string(child + 1);
  }
  return shortened("input " + std::to_string(number + 1) + " (" + input(number).text_of(first_columns(own.stored)) + ") by " + keys, 100);
}

Description StarJoin::describe() const {
  Description description{"star join on " + text_of_links()};
  for (const rows::StarLink& link : spec_.links) {
    description.expires_after(link.time_to_live);
    const std::string rows = "each row of input " + std::to_string(description.states.size() + 1);
    description.states.push_back({link.is_broadcast ? rows + " in every task" : rows, text_of_ttl(link.time_to_live)});
  }
  return description;
}

RowStream StarJoin::build(GraphBuilder& builder) const {
  rows::StarJoinSpec spec{{}, spec_.results, {}};
  const ColumnList& key = spec_.links.front().key;
  rows::Fields emitted = fields();
  for (const std::uint32_t column : spec_.consolidates ? key : ColumnList()) {
    if (std::ranges::count(spec.results, column) > 0) continue;
    spec.results.push_back(column);
    emitted.push_back(input().fields()[column]);
  }
  spec.output = rows::make_row_type(std::move(emitted), row_type()->signs());

  NewOperator made{builder.state_name("star join " + text_of_links()), {}, {}, spec.output};
  const bool has_ttl = std::ranges::any_of(spec_.links, [](const rows::StarLink& link) { return link.time_to_live.has_value(); });
  std::vector<MiniBatchInput> consolidated;
  std::size_t columns = 0;
  for (std::uint32_t number = 0; number < inputs().size(); ++number) {
    const rows::StarLink& link = spec_.links[number];
    const RowStream stream = builder.stream_of(input(number));
    made.inputs.push_back(link.is_broadcast ? builder.broadcast_changes(stream) : partitioned_by(stream, link.key));
    spec.inputs.push_back({link, stream.type, table_name(number)});
    if (stream.type->has_signs() && !has_ttl)
      consolidated.push_back(consolidated_by(number, link.key, input(number).properties().unique_keys));
    columns += input(number).width();
  }
  made.partitioned_by = surviving_keys({key}, inverse_mapping(spec.results, columns));
  made.make = builder.mini_batched(rows::star_join(std::move(spec)), std::move(consolidated));
  const RowStream changes = builder.add(std::move(made));
  return spec_.consolidates ? add_consolidation(builder, changes, changes.partitioned_by.front()) : changes;
}

/// Mini-batches exist only at the head of a task, so the changes are shuffled although they are partitioned already.
RowStream StarJoin::add_consolidation(GraphBuilder& builder, const RowStream& changes, const ColumnList& key) const {
  const rows::RowTypePtr type = row_type();
  return builder.add({.name = "consolidate",
                      .make = builder.mini_batched(rows::calc_operator({rows::boolean_of(true), all_columns(), type}),
                                                   {consolidated_by(0, key, properties().unique_keys)}),
                      .inputs = {partitioned_by({changes.node, changes.type}, key)},
                      .type = type,
                      .partitioned_by = surviving_keys({key}, inverse_mapping(first_columns(width()), changes.type->fields().size()))});
}

}  // namespace weir::sql
