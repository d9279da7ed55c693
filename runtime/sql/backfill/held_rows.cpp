#include <weir/sql/held_rows.hpp>

#include <algorithm>

#include <weir/rows/calls.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/group_by.hpp>
#include <weir/sql/index_relation.hpp>
#include <weir/sql/join.hpp>
#include <weir/sql/star_relation.hpp>

namespace weir::sql {
namespace {

HeldRows rows_of_view(const ScriptVersion& old, const Sink& view) {
  const GraphEdge& edge = edge_into(old.graph(), old.output(view));
  const Properties& known = view.input().properties();
  return {.node = edge.to,
          .feed = {.type = row_type_of(edge), .input = 0, .title = "the rows of " + title_of(view)},
          .print = old.fingerprint(view.input()),
          .keeps_key_order = edge.routing.kind == Routing::Kind::Forward || known.append_only() || known.unique_keys.empty()};
}

HeldRows rows_of_groups(const ScriptVersion& old, const GroupBy& groups) {
  HeldRows held{old.output(groups), {.type = groups.row_type()}, old.fingerprint(groups)};
  const std::string keys = groups.input().text_of(groups.spec().keys);
  held.feed.title = keys.empty() ? "the stored global aggregate" : "the stored groups of GROUP BY " + keys;
  if (groups.spec().upserts) held.feed.upsert_columns = groups.spec().keys.size();
  return held;
}

HeldRows rows_of_upsert_table(const ScriptVersion& old, const Scan& scan) {
  const NodeId node = old.states(scan).back();
  HeldRows held{
      node, {.type = row_type_of(edge_into(old.graph(), node)), .title = "the stored rows of " + title_of(scan)}, old.fingerprint(scan)};
  held.print.columns = mapped(held.feed.type->fields(), [&](const rows::Field& field) {
    const auto column = static_cast<std::size_t>(std::ranges::find(scan.columns(), field.name, &Attribute::name) - scan.columns().begin());
    return column < scan.width() ? old.fingerprint(scan).columns[column] : 0;
  });
  return held;
}

std::set<Fingerprint> key_fingerprints(const ScriptVersion& version, const Relation& relation, const ColumnList& columns) {
  const std::vector<Fingerprint> keys = items_at(version.fingerprint(relation).columns, columns);
  return {keys.begin(), keys.end()};
}

HeldRows rows_of_join_input(const ScriptVersion& old, const Relation& join, std::uint32_t number,
                            std::optional<std::set<Fingerprint>> keys) {
  const Relation& input = join.input(number);
  const GraphEdge& edge = edge_into(old.graph(), old.states(join).back(), number);
  const std::string title = "the stored join input (" + input.text_of(first_columns(input.width())) + ")";
  return {edge.to, {.type = row_type_of(edge), .input = number, .title = title}, old.fingerprint(input), true, std::move(keys)};
}

/// Returns nullopt unless the join is a regular one whose keys are columns, in which NULL matches nothing.
std::optional<std::set<Fingerprint>> plain_join_keys(const ScriptVersion& version, const Join& join, std::uint32_t side) {
  const JoinPlan& plan = join.plan();
  const ColumnList columns = plan.key_columns(side);
  const bool is_plain = columns.size() == plan.keys.size() && std::ranges::none_of(plan.keys, &JoinKey::null_matches);
  if (plan.strategy != JoinPlan::Strategy::Regular || !is_plain) return std::nullopt;
  return key_fingerprints(version, join.input(side), columns);
}

void add_join_sides(const ScriptVersion& old, const Join& join, std::vector<HeldRows>& found) {
  for (const std::uint32_t side : {kLeftSide, kRightSide}) {
    if (shared_index_of(join.clause(), side) != nullptr) continue;
    const auto keys = plain_join_keys(old, join, side);
    const rows::Retention& retention = join.plan().retention[side];
    if (!keys || !rows::makes_pairs(join.clause().type) || retention.time_to_live || retention.until || retention.other_key_is_unique)
      continue;
    if (edge_into(old.graph(), old.output(join), side).from == old.output(join.input(side)))
      found.push_back(rows_of_join_input(old, join, side, keys));
  }
}

/// The first input is stored even if its key is NULL.
void add_star_inputs(const ScriptVersion& old, const StarJoin& star, std::vector<HeldRows>& found) {
  for (std::uint32_t number = 0; number < star.inputs().size(); ++number) {
    const rows::StarLink& link = star.spec().links[number];
    if (link.time_to_live) continue;
    const auto keys = number == 0 ? std::nullopt : std::optional(key_fingerprints(old, star.input(number), link.key));
    found.emplace_back(rows_of_join_input(old, star, number, keys)).feed.is_broadcast = link.is_broadcast;
  }
}

/// True if the reader joins the relation on the same keys, and has no use for rows with a NULL key.
bool joins_on(const ScriptVersion& version, const Relation* reader, const Relation& relation, const std::set<Fingerprint>& keys) {
  if (const auto* index = dynamic_cast<const SharedIndex*>(reader)) return key_fingerprints(version, relation, index->spec().key) == keys;
  if (const auto* star = dynamic_cast<const StarJoin*>(reader)) {
    return std::ranges::all_of(first_columns(star->inputs().size()), [&](std::uint32_t number) {
      return &star->input(number) != &relation ||
             (number > 0 && key_fingerprints(version, relation, star->spec().links[number].key) == keys);
    });
  }
  const auto* join = dynamic_cast<const Join*>(reader);
  for (std::uint32_t side = 0; join != nullptr && side < join->inputs().size(); ++side) {
    if (&join->input(side) != &relation) continue;
    const auto is_nullable = [&](std::uint32_t column) { return relation.columns()[column].type.nullable; };
    if (plain_join_keys(version, *join, side) != keys) return false;
    if (rows::counts_matches(join->clause().type, side) && std::ranges::any_of(join->plan().key_columns(side), is_nullable)) return false;
  }
  return join != nullptr;
}

/// Rewrites an expression over a relation's columns into one over the held columns.
std::optional<Expression> over_held_rows(const ScriptVersion& version, const Relation& relation, const Expression& value,
                                         const HeldRows& held) {
  const auto found = std::ranges::find(held.print.columns, version.fingerprint_of(value, version.fingerprint(relation).columns));
  if (found != held.print.columns.end() && !value.is_constant())
    return Expression::column(static_cast<std::uint32_t>(found - held.print.columns.begin()), value.type());
  if (value.is_column()) {
    const auto* calc = dynamic_cast<const Calc*>(&relation);
    return calc != nullptr ? over_held_rows(version, calc->input(), calc->results()[value.index()], held) : std::nullopt;
  }
  Expressions arguments;
  for (const Expression& argument : value.arguments()) {
    const std::optional<Expression> moved = over_held_rows(version, relation, argument, held);
    if (!moved) return std::nullopt;
    arguments.push_back(*moved);
  }
  const Expression result = arguments.empty() ? value : value.with_arguments(std::move(arguments));
  return result.is_deterministic() ? std::optional(result) : std::nullopt;
}

std::optional<rows::CalcSpec> calc_over_held_rows(const ScriptVersion& version, const Relation& relation, const HeldRows& held) {
  Expressions values = relation.all_columns();
  for (Expression& value : values) {
    const std::optional<Expression> moved = over_held_rows(version, relation, value, held);
    if (!moved) return std::nullopt;
    value = *moved;
  }
  Expressions filters;  // those of lower Calcs first, since they may guard the others
  for (const auto* calc = dynamic_cast<const Calc*>(&relation); calc != nullptr; calc = dynamic_cast<const Calc*>(&calc->input())) {
    auto next = filters.begin();
    for (const Expression& conjunct : rows::conjuncts_of(calc->condition())) {
      if (conjunct.is_true() || held.print.filters.contains(version.fingerprint_of(conjunct, version.fingerprint(calc->input()).columns)))
        continue;
      const std::optional<Expression> moved = over_held_rows(version, calc->input(), conjunct, held);
      if (!moved) return std::nullopt;
      next = filters.insert(next, *moved) + 1;
    }
  }
  return rows::CalcSpec{rows::all_of(std::move(filters)), std::move(values), version.relations().streams.at(&relation).type};
}

}  // namespace

std::vector<HeldRows> held_rows_of(const ScriptVersion& old, const StateBackend& backend) {
  std::vector<HeldRows> found;
  for (const RelationPtr& relation : old.all()) {
    const std::vector<NodeId> states = old.states(*relation);
    if (states.empty() || backend.covers(old.name(states.back()))) continue;
    if (const auto* groups = dynamic_cast<const GroupBy*>(relation.get())) {
      if (!groups->spec().windowing && !groups->spec().time_to_live) found.push_back(rows_of_groups(old, *groups));
    } else if (const auto* scan = dynamic_cast<const Scan*>(relation.get())) {
      if (old.name(states.back()).ends_with("/newest rows") && !scan->table().time_to_live)
        found.push_back(rows_of_upsert_table(old, *scan));
    } else if (const auto* join = dynamic_cast<const Join*>(relation.get())) {
      add_join_sides(old, *join, found);
    } else if (const auto* star = dynamic_cast<const StarJoin*>(relation.get())) {
      add_star_inputs(old, *star, found);
    } else if (const auto* index = dynamic_cast<const SharedIndex*>(relation.get()); index != nullptr && !index->spec().time_to_live) {
      // It comes first, because its own rows are the only source from which it can be filled without rebuilding all its readers.
      found.insert(found.begin(), rows_of_join_input(old, *index, 0, key_fingerprints(old, *index, index->spec().key)));
    }
  }
  // Views come last: one that an upgrade has added without a backfill lacks rows that the state before it has.
  for (const Sink* sink : old.sinks()) {
    if (sink->table().is_view) found.push_back(rows_of_view(old, *sink));
  }
  return found;
}

std::optional<DerivedRows> derive_rows(const ScriptVersion& version, const Relation& relation, const RowDemand& demand,
                                       const std::vector<HeldRows>& candidates) {
  if (demand.history) return std::nullopt;
  const RelationFingerprint& wanted = version.fingerprint(relation);
  for (const HeldRows& held : candidates) {
    if (held.print.base != wanted.base || !std::ranges::includes(wanted.filters, held.print.filters)) continue;
    if ((demand.key_order && !held.keeps_key_order) || (held.feed.type->has_signs() && relation.properties().append_only())) continue;
    const auto is_served = [&](const Relation* reader) { return joins_on(version, reader, relation, *held.join_keys); };
    if (held.join_keys && !std::ranges::all_of(demand.readers, is_served)) continue;
    if (auto calc = calc_over_held_rows(version, relation, held)) return DerivedRows{held, *std::move(calc)};
  }
  return std::nullopt;
}

}  // namespace weir::sql
