#include <weir/sql/join_operators.hpp>

#include <algorithm>

#include <weir/rows/bounded_lookup.hpp>
#include <weir/rows/calls.hpp>
#include <weir/rows/consolidation.hpp>
#include <weir/rows/hash_join.hpp>
#include <weir/rows/temporal_join.hpp>
#include <weir/rows/timed_join.hpp>
#include <weir/rows/type_rules.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/hash_join_links.hpp>
#include <weir/sql/index_relation.hpp>
#include <weir/sql/join_text.hpp>
#include <weir/sql/server_lookup.hpp>
#include <weir/sql/window_extreme.hpp>

namespace weir::sql {
namespace {

/// One input of the join operator, after projection.
struct BuiltSide {
  RowStream stream;
  ColumnList mapping;  // for each column of the side's relation, its index in `stream`
  rows::KeyColumns key;
};

/// Returns the columns of a side that the operator reads in addition to its keys.
ColumnList read_by_join(const JoinToBuild& join, std::uint32_t side) {
  ColumnList all = join.results;
  for (const Expression& conjunct : join.plan.rest) add_columns(all, conjunct);
  ColumnList columns;
  for (const std::uint32_t column : all) {
    if (column - join.clause.first_column(side) < join.clause.side(side).width())
      columns.push_back(column - join.clause.first_column(side));
  }
  const bool has_time = join.plan.strategy != JoinPlan::Strategy::Regular && join.plan.strategy != JoinPlan::Strategy::Lookup;
  if (has_time) columns.push_back(join.plan.times[side]);
  if (const auto& until = join.plan.retention[side].until) columns.push_back(until->column);
  return columns;
}

/// Returns the columns by which the stream side of a lookup join is partitioned. Updating rows are partitioned by their first unique key,
/// so that a retraction and its new row stay in order.
ColumnList partitioning_of_stream(const Relation& stream) {
  if (stream.properties().append_only()) return {};
  const std::vector<ColumnList>& keys = stream.properties().unique_keys;
  return keys.empty() ? first_columns(stream.width()) : keys.front();
}

BuiltSide build_side(GraphBuilder& builder, const JoinToBuild& join, std::uint32_t side) {
  const Relation& relation = join.clause.side(side);
  ColumnList columns = shared_index_of(join.clause, side) != nullptr ? first_columns(relation.width()) : read_by_join(join, side);
  for (const std::uint32_t column : join.plan.key_columns(side)) columns.push_back(column);
  if (join.plan.strategy == JoinPlan::Strategy::Lookup) {
    for (const std::uint32_t column : partitioning_of_stream(relation)) columns.push_back(column);
  }
  columns = as_set(std::move(columns));

  BuiltSide built{builder.stream_of(relation), inverse_mapping(columns, relation.width()), {}};
  if (const auto filter = extreme_filter_of(join.clause, join.plan, side)) {
    built.stream = builder.add(
        {.name = "extremes", .make = rows::extreme_filter(*filter), .inputs = {forwarded(built.stream)}, .type = built.stream.type});
  }
  Expressions values;
  rows::Fields fields;
  for (const std::uint32_t column : columns) {
    values.push_back(relation.column(column));
    fields.push_back({relation.columns()[column].name, relation.columns()[column].type});
  }
  for (const JoinKey& key : join.plan.keys) {
    const Expression& value = key.values[side];
    built.key.key.push_back(value.is_column() ? built.mapping[value.index()] : static_cast<std::uint32_t>(values.size()));
    if (!key.is_window_bound) built.key.partitioned_by.push_back(built.key.key.back());
    if (value.is_column()) continue;
    values.push_back(value);
    fields.push_back({shortened(relation.text_of(value), 60), value.type()});
  }
  if (join.plan.strategy == JoinPlan::Strategy::Lookup) built.key.partitioned_by.clear();
  else if (built.key.partitioned_by.empty()) built.key.partitioned_by = built.key.key;
  if (values.size() != relation.width() || columns.size() != relation.width()) {
    const rows::RowTypePtr type = rows::make_row_type(std::move(fields), built.stream.type->signs());
    built.stream = builder.add_calc(built.stream, rows::boolean_of(true), values, type);
  }
  return built;
}

rows::JoinSpec spec_of_join(const JoinToBuild& join, const std::array<BuiltSide, 2>& sides) {
  rows::JoinSpec spec{.type = join.clause.type, .sides = {}, .null_matches = {}, .condition = {}, .results = {}, .output = join.output};
  for (const std::uint32_t side : {kLeftSide, kRightSide})
    spec.sides[side] = {sides[side].stream.type, sides[side].key, "", shared_index_of(join.clause, side) != nullptr};
  const bool temporal = join.plan.strategy == JoinPlan::Strategy::Temporal;  // in Flink a NULL key finds the version of the key NULL
  for (const JoinKey& key : join.plan.keys) spec.null_matches.push_back(key.null_matches || temporal);
  ColumnList mapping = sides[kLeftSide].mapping;
  for (const std::uint32_t index : sides[kRightSide].mapping) mapping.push_back(index == kNoColumn ? index : index + spec.width(kLeftSide));
  mapping.push_back(spec.width(kLeftSide) + spec.width(kRightSide));
  spec.condition = rows::renumber(rows::all_of(join.plan.rest), mapping);
  spec.results = renumbered(join.results, mapping);
  if (join.clause.single_match) spec.single_match_at = join.clause.location.where();

  for (const std::uint32_t side : {kLeftSide, kRightSide}) {
    const ColumnList kept = renumbered(spec.kept_columns(side), inverse_mapping(sides[side].mapping, spec.width(side)));
    spec.sides[side].state = shortened((side == kLeftSide ? "left (" : "right (") + join.clause.side(side).text_of(kept) + ")", 100);
  }
  return spec;
}

/// Returns the lists of output columns by which the result is already hash-partitioned.
std::vector<ColumnList> partitioning_of_results(const rows::JoinSpec& spec) {
  std::vector<ColumnList> partitioned;
  for (const std::uint32_t side : {kLeftSide, kRightSide}) {
    if (rows::preserves(spec.type, 1 - side)) continue;
    ColumnList columns = spec.sides[side].key.partitioned_by;
    for (std::uint32_t& column : columns) column += spec.first_column(side);
    partitioned.push_back(std::move(columns));
  }
  return surviving_keys(partitioned, inverse_mapping(spec.results, spec.width(kLeftSide) + spec.width(kRightSide)));
}

OperatorFactory operator_of_streams(const JoinToBuild& join, const rows::JoinSpec& spec, const std::array<BuiltSide, 2>& sides) {
  const JoinPlan& plan = join.plan;
  if (plan.strategy == JoinPlan::Strategy::Regular) {
    std::array<rows::Retention, 2> retention = plan.retention;
    for (const std::uint32_t side : {kLeftSide, kRightSide}) {
      if (auto& until = retention[side].until) until->column = sides[side].mapping[until->column];
    }
    return rows::regular_join({spec, retention, join.clause.batch});
  }
  const std::array times{sides[kLeftSide].mapping[plan.times[kLeftSide]], sides[kRightSide].mapping[plan.times[kRightSide]]};
  const Attribute& left_time = join.clause.side(kLeftSide).columns()[plan.times[kLeftSide]];
  if (plan.strategy == JoinPlan::Strategy::Temporal)
    return rows::temporal_join({spec, times, join.clause.time_to_live[kRightSide], remembers_versions(join.clause)});
  if (plan.strategy == JoinPlan::Strategy::Window)
    return rows::window_join({spec, times, left_time.window->shape.local ? join.clause.zone : rows::TimeZone()});
  return rows::interval_join({spec, left_time.time == TimeKind::Event ? std::optional(times) : std::nullopt, plan.lower_ms, plan.upper_ms});
}

/// With a time to live, even changes that cancel keep rows alive.
std::vector<MiniBatchInput> consolidated_sides(const JoinToBuild& join, const std::array<BuiltSide, 2>& sides) {
  std::vector<MiniBatchInput> inputs;
  const bool has_ttl = join.plan.retention[kLeftSide].time_to_live || join.plan.retention[kRightSide].time_to_live;
  for (const std::uint32_t side : {kLeftSide, kRightSide}) {
    if (join.plan.strategy != JoinPlan::Strategy::Regular || has_ttl || !sides[side].stream.type->has_signs()) continue;
    if (side == kRightSide && join.clause.single_match && !join.plan.rest.empty()) continue;  // two rows might match for a moment
    const std::vector<ColumnList>& unique = join.clause.side(side).properties().unique_keys;
    inputs.push_back(consolidated_by(side, sides[side].key.key, surviving_keys(unique, sides[side].mapping)));
  }
  return inputs;
}

OperatorFactory operator_of_hash_join(const HashJoinLinks& links, const JoinToBuild& join, const rows::JoinSpec& spec,
                                      const BuiltSide& build) {
  rows::HashJoinSpec hashed{spec, join.clause.build_side, links.holding_probe_side.contains(&join.relation)};
  if (const auto filters = links.filters_of_joins.find(&join.relation); filters != links.filters_of_joins.end()) {
    for (const auto& [key, filter] : filters->second) {
      const auto is_key = [&, &wanted = key](const JoinKey& other) { return other.values[join.clause.build_side] == wanted; };
      hashed.filters.push_back({build.key.key[std::ranges::find_if(join.plan.keys, is_key) - join.plan.keys.begin()], filter});
    }
  }
  return rows::hash_join_operator(std::move(hashed));
}

void check_join(const JoinClause& clause, const JoinPlan& plan) {
  if (tests_pairs_again(clause, plan) && !clause.condition.is_deterministic()) {
    throw SqlError(clause.location,
                   "the condition of this join is non-deterministic (it calls RAND, NOW or a similar function) and its input is updating, "
                   "so a retraction might not match the same rows");
  }
  if (plan.strategy != JoinPlan::Strategy::Temporal) return;
  if (std::ranges::includes(as_set(plan.key_columns(kRightSide)), as_set(clause.version_key))) return;
  Expressions compared;  // a cast that preserves uniqueness is also accepted
  for (const JoinKey& key : plan.keys) compared.push_back(key.values[kRightSide]);
  if (projected(clause.sides[kRightSide], compared, {}, clause.location)->properties().is_unique(first_columns(compared.size()))) return;
  throw SqlError(clause.location,
                 "the condition of a temporal join needs an equality for each column of the versioned table's primary key (" +
                     clause.side(kRightSide).text_of(clause.version_key) + ")");
}

RowInput stream_of_lookup(const JoinClause& clause, const BuiltSide& left) {
  const Relation& stream = clause.side(kLeftSide);
  return stream.properties().append_only() ? forwarded(left.stream)
                                           : partitioned_by(left.stream, renumbered(partitioning_of_stream(stream), left.mapping));
}

/// Chooses the lookup key: each stored column that must equal a value of the stream's row, or a constant.
void plan_lookup_key(const JoinClause& clause, const JoinPlan& plan, ServerLookupSpec& spec, rows::LookupPlan& lookup) {
  const Scan& scan = *scan_of_table(clause.side(kRightSide));
  const auto ask = [&](const Expression& of_table, const Expression& value) {
    const bool widened = of_table.is_call("CAST") && of_table.type().is_exact() && of_table.argument(0).type().is_exact() &&
                         of_table.type().scale >= of_table.argument(0).type().scale;
    const Expression& column = widened ? of_table.argument(0) : of_table;
    const rows::FieldPath* path = column.is_column() ? scan.path_of(column.index()) : nullptr;
    if (path == nullptr || path->size() != 1 || std::ranges::count(lookup.key, path->front()) > 0) return;
    lookup.key.push_back(path->front());
    const rows::DataType& type = scan.table().fields[scan.spec().columns[column.index()]].type;
    spec.key_values.push_back(type.is_text() ? value : rows::cast_to(value, type, {clause.zone}));
  };
  for (const JoinKey& key : plan.keys) {
    if (!key.null_matches) ask(rows::substitute(key.values[kRightSide], spec.table.results), key.values[kLeftSide]);
  }
  for (const Expression& conjunct : rows::conjuncts_of(spec.table.condition)) {
    if (!conjunct.is_call("=")) continue;
    if (conjunct.argument(1).is_constant()) ask(conjunct.argument(0), conjunct.argument(1));
    else if (conjunct.argument(0).is_constant()) ask(conjunct.argument(1), conjunct.argument(0));
  }
}

/// Removes the string equalities that the external system evaluates, so that its comparison rules apply, as in Flink: char(n) ignores
/// trailing spaces, and citext ignores case. All other conditions are evaluated on the returned rows.
void leave_texts_to_server(const JoinClause& clause, const rows::LookupPlan& lookup, ServerLookupSpec& spec) {
  const Scan& scan = *scan_of_table(clause.side(kRightSide));
  const auto is_asked = [&](const Expression& of_table, const Expression& value) {
    const rows::FieldPath* path = of_table.is_column() && of_table.type().is_text() ? scan.path_of(of_table.index()) : nullptr;
    if (path == nullptr || path->size() != 1) return false;
    const auto index = static_cast<std::size_t>(std::ranges::find(lookup.key, path->front()) - lookup.key.begin());
    return index < lookup.key.size() && rows::identity_of(spec.key_values[index]) == rows::identity_of(value);
  };
  const auto is_asked_by_join = [&](const Expression& column, const Expression& value) {
    const std::uint32_t first = clause.first_column(kRightSide);
    return column.is_column() && column.index() >= first && is_asked(spec.table.results[column.index() - first], value);
  };
  const auto is_asked_by_filter = [&](const Expression& column, const Expression& value) {
    return value.is_constant() && is_asked(column, value);
  };
  const auto without = [](const Expression& condition, const auto& is_tested) {
    Expressions conjuncts = rows::conjuncts_of(condition);
    std::erase_if(conjuncts, [&](const Expression& conjunct) {
      return conjunct.is_call("=") &&
             (is_tested(conjunct.argument(0), conjunct.argument(1)) || is_tested(conjunct.argument(1), conjunct.argument(0)));
    });
    return rows::all_of(std::move(conjuncts));
  };
  spec.join.condition = without(spec.join.condition, is_asked_by_join);
  spec.table.condition = without(spec.table.condition, is_asked_by_filter);
}

RowStream add_server_lookup(GraphBuilder& builder, const JoinToBuild& join) {
  const JoinClause& clause = join.clause;
  const Relation& stream = clause.side(kLeftSide);
  const Scan& scan = *scan_of_table(clause.side(kRightSide));
  const RowInput in = stream_of_lookup(clause, {builder.stream_of(stream), first_columns(stream.width()), {}});
  ServerLookupSpec spec{.table = calc_of_table(clause.side(kRightSide)), .stream_partitioned_by = in.partitioned_by, .retry = clause.retry};
  spec.join = {clause.type, {{{in.stream.type, {}}, {spec.table.output, {}}}}, {}, clause.condition, join.results, join.output};
  rows::LookupPlan lookup;
  plan_lookup_key(clause, join.plan, spec, lookup);
  if (lookup.key.empty())
    throw SqlError(clause.location, "a lookup join needs an equality between a column of its table and a value of the stream");
  leave_texts_to_server(clause, lookup, spec);
  for (std::uint32_t column = 0; column < scan.width(); ++column) {
    if (scan.path_of(column) == nullptr) throw SqlError(clause.location, "a lookup join cannot read the computed event time of its table");
    lookup.columns.push_back(*scan.path_of(column));
  }
  try {
    spec.server = scan.table().table.connected.lookup(lookup);
  } catch (const rows::TableError& error) {
    scan.table().table.fail(error, clause.location);
  }
  return builder.add({.name = join.name, .make = server_lookup(std::move(spec)), .inputs = {in}, .type = join.output, .starts_task = true});
}

}  // namespace

rows::CalcSpec calc_of_table(const Relation& table) {
  const auto* calc = dynamic_cast<const Calc*>(&table);
  if (calc == nullptr) return {rows::boolean_of(true), table.all_columns(), table.row_type()};
  const rows::CalcSpec below = calc_of_table(calc->input());
  rows::CalcSpec spec{rows::all_of({below.condition, rows::substitute(calc->condition(), below.results)}), {}, table.row_type()};
  for (const Expression& result : calc->results()) spec.results.push_back(rows::substitute(result, below.results));
  return spec;
}

const Scan* scan_of_table(const Relation& table) {
  const Relation* below = &table;
  while (dynamic_cast<const Calc*>(below) != nullptr) below = &below->input();
  return dynamic_cast<const Scan*>(below);
}

bool asks_server(const JoinClause& lookup) { return scan_of_table(lookup.side(kRightSide))->table().reading.has_lookup; }

RowStream add_join(GraphBuilder& builder, const JoinToBuild& join) {
  const JoinClause& clause = join.clause;
  const bool looks_up = join.plan.strategy == JoinPlan::Strategy::Lookup;
  check_join(clause, join.plan);
  if (looks_up && asks_server(clause)) return add_server_lookup(builder, join);

  const std::array sides{build_side(builder, join, kLeftSide), build_side(builder, join, kRightSide)};
  const rows::JoinSpec spec = spec_of_join(join, sides);
  NewOperator made{.name = join.name, .make = {}, .inputs = {}, .type = join.output};
  if (looks_up) {
    made.inputs = {stream_of_lookup(clause, sides[kLeftSide]), broadcast(sides[kRightSide].stream)};
    made.make = rows::bounded_lookup({spec, made.inputs.front().partitioned_by});
    made.starts_task = true;
  } else {
    for (const std::uint32_t side : {kLeftSide, kRightSide}) {
      made.inputs.push_back(partitioned_by(sides[side].stream, sides[side].key.partitioned_by));
      if (spec.sides[side].is_shared) made.inputs.back().kind = RowInput::Kind::Chained;
    }
    made.make = join.plan.is_hash_join ? operator_of_hash_join(builder.links(), join, spec, sides[clause.build_side])
                                       : builder.mini_batched(operator_of_streams(join, spec, sides), consolidated_sides(join, sides));
    made.partitioned_by = partitioning_of_results(spec);
  }
  return builder.add(std::move(made));
}

}  // namespace weir::sql
