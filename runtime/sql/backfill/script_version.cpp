#include <weir/sql/script_version.hpp>

#include <algorithm>

#include <weir/base/hash.hpp>
#include <weir/rows/edited_aggregate.hpp>
#include <weir/rows/function.hpp>
#include <weir/sql/apply.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/group_by.hpp>
#include <weir/sql/join.hpp>
#include <weir/sql/optimiser.hpp>
#include <weir/sql/state_signature.hpp>

namespace weir::sql {
namespace {

template <class Prints>
Fingerprint combined_prints(Fingerprint seed, const Prints& prints) {
  for (const Fingerprint print : prints) seed = hash_join(seed, print);
  return seed;
}

Fingerprint print_of_ttl(const std::optional<Duration>& time) { return static_cast<Fingerprint>(time.value_or(Duration(0)).count()); }

/// Returns columns of the same types, which stand for the values in an identity.
Expressions anonymous_columns(const Expressions& values) {
  return mapped(values, [](const Expression& value) { return Expression::column(0, value.type()); });
}

std::set<Fingerprint> print_set(const std::vector<Fingerprint>& prints) { return {prints.begin(), prints.end()}; }

/// In an identity, the call of a user-defined function or aggregate ends in "#variant". A string constant can cause a false positive.
bool names_user_function(const std::string& identity) {
  return identity.find(")#") != std::string::npos || identity.find(" #") != std::string::npos;
}

std::string identity_across_scripts(const Relation& relation) {
  if (const auto* sink = dynamic_cast<const Sink*>(&relation)) return identity_of(sink->table().key);
  std::string identity = relation.identity();
  const TableFunction* step = python_step_of(relation);
  if (step == nullptr) return identity;
  identity.erase(identity.find(";" + step->identity + ";"), step->identity.size() + 1);
  return identity + rows::to_text(rows::DataType::row(step->adds));
}

}  // namespace

Fingerprint RelationPrint::rows() const { return combined_prints(base, filters); }

Fingerprint ScriptVersion::fingerprint_of(const Expression& expression, const std::vector<Fingerprint>& columns) const {
  if (expression.is_column()) return columns[expression.index()];
  if (expression.is_constant()) return hash_bytes(rows::identity_of(expression));
  std::vector<Fingerprint> arguments = fingerprints_of(expression.arguments(), columns);
  if (expression.is_call("=") || expression.is_call("AND") || expression.is_call("OR")) std::ranges::sort(arguments);
  // Every call has the session's time zone, which is that of the submitting machine by default.
  const std::string zone = goes_by_zone(expression) ? expression.session().zone.name() : "";
  const std::string call = std::string(expression.name()) + " " + rows::to_text(expression.type().or_null()) + " " + zone;
  const Fingerprint print = combined_prints(hash_bytes(call), arguments);
  return comparison_.changes_functions && expression.function().user != nullptr ? hash_integer(print) : print;
}

std::vector<Fingerprint> ScriptVersion::fingerprints_of(const Expressions& values, const std::vector<Fingerprint>& columns) const {
  return mapped(values, [&](const Expression& value) { return fingerprint_of(value, columns); });
}

Fingerprint ScriptVersion::print_of_identity(const std::string& identity) const {
  const Fingerprint print = hash_bytes(identity);
  return comparison_.changes_functions && names_user_function(identity) ? hash_integer(print) : print;
}

Fingerprint ScriptVersion::print_of_watermark(const ScannedTable& table) const {
  const auto names = mapped(table.fields, [](const rows::Field& field) { return hash_bytes(field.name); });
  return combined_prints(hash_bytes(table.table.connected.spec().name),
                         fingerprints_of({table.watermark->time, table.watermark->value}, names));
}

ScriptVersion::ScriptVersion(const PlannedJob& job, StateOutlines outlines, ScriptComparison comparison)
    : job_(job), outlines_(std::move(outlines)), comparison_(std::move(comparison)), all_(inputs_first(relations().sinks)) {
  for (const RelationPtr& relation : all_) add(*relation);
}

const RelationPrint& ScriptVersion::add(const Relation& relation) {
  if (const auto known = prints_.find(&relation); known != prints_.end()) return known->second;
  RelationPrint made;
  if (const auto* calc = dynamic_cast<const Calc*>(&relation)) {
    made = add(calc->input());
    made.filters.merge(print_set(fingerprints_of(rows::conjuncts_of(calc->condition()), made.columns)));
    made.columns = fingerprints_of(calc->results(), made.columns);
  } else if (const auto* scan = dynamic_cast<const Scan*>(&relation)) {
    made = print_of_scan(*scan);
  } else if (const auto* groups = dynamic_cast<const GroupBy*>(&relation)) {
    made = print_of_groups(*groups);
  } else if (const auto* join = dynamic_cast<const Join*>(&relation)) {
    made = print_of_join(*join);
  } else {
    made = print_of_other(relation);
  }
  for (const RelationPtr& input : relation.inputs()) made.watermarks.merge(std::set(add(*input).watermarks));
  if (uses_watermark(relation)) made.base = combined_prints(made.base, made.watermarks);
  if (const auto* groups = dynamic_cast<const GroupBy*>(&relation)) accept_edits(*groups, made);
  return prints_[&relation] = std::move(made);
}

RelationPrint ScriptVersion::print_of_scan(const Scan& scan) const {
  const ScannedTable& table = scan.table();
  const rows::TableSpec& spec = table.table.connected.spec();
  RelationPrint made{hash_join(hash_bytes(spec.name), static_cast<Fingerprint>(table.reading.changes))};
  if (relations().states.contains(&scan)) made.base = hash_join(made.base, hash_bytes(name(states(scan).front())));
  if (table.reading.changes == rows::RowChanges::Upserts) {
    for (const std::uint32_t column : spec.primary_key) made.base = hash_join(made.base, hash_bytes(spec.columns[column].name));
    made.base = hash_join(made.base, print_of_ttl(table.time_to_live));
  }
  const auto names = mapped(table.fields, [](const rows::Field& field) { return hash_bytes(field.name); });
  for (std::uint32_t column = 0; column < scan.width(); ++column) {
    const rows::FieldPath* path = scan.path_of(column);
    const Attribute& read = scan.columns()[column];
    const Fingerprint definition =
        path == nullptr ? fingerprint_of(table.watermark->time, names) : hash_bytes(spec.columns[path->front()].metadata.value_or(""));
    made.columns.push_back(hash_join(hash_bytes(read.origin + " " + rows::to_text(read.type.or_null())), definition));
  }
  if (table.watermark && scan.spec().timed) made.watermarks = {print_of_watermark(table)};
  return made;
}

RelationPrint ScriptVersion::print_of_groups(const GroupBy& groups) {
  const GroupBy::Spec& spec = groups.spec();
  const RelationPrint& input = add(groups.input());
  RelationPrint made{.columns = items_at(input.columns, spec.keys)};
  made.base = combined_prints(hash_join(input.rows(), print_of_ttl(spec.time_to_live)), print_set(made.columns));
  made.base = hash_join(made.base, spec.has_row_for_no_rows ? 1 : 0);
  if (std::optional<Windowing> windows = spec.windowing) {
    if (windows->time_column != kNoColumn) made.base = hash_join(made.base, input.columns[std::exchange(windows->time_column, 0)]);
    made.base = hash_join(made.base, hash_bytes(windows->identity()));
    if (spec.firing) made.base = hash_join(made.base, print_of_ttl(spec.firing->allowed_lateness));
  }
  for (const BoundAggregate& call : spec.calls) {
    // A key may be the same aggregate of an aggregation further down.
    Fingerprint print = combined_prints(print_of_identity(call.with_inputs(anonymous_columns(call.inputs())).identity()),
                                        fingerprints_of(call.inputs(), input.columns));
    while (std::ranges::count(made.columns, print) > 0) print = hash_integer(print);
    made.columns.push_back(print);
  }
  while (made.columns.size() < groups.width()) made.columns.push_back(hash_join(made.base, groups.width() - made.columns.size()));
  return made;
}

RelationPrint ScriptVersion::print_of_join(const Join& join) {
  const JoinClause& clause = join.clause();
  Fingerprint base = hash_join(static_cast<Fingerprint>(clause.type), hash_integer(static_cast<Fingerprint>(join.plan().strategy)));
  std::vector<Fingerprint> columns;
  for (const std::uint32_t side : {kLeftSide, kRightSide}) {
    const RelationPrint& input = add(clause.side(side));
    base = hash_join(hash_join(base, input.rows()), print_of_ttl(clause.time_to_live[side]));
    if (clause.reading == JoinClause::Reading::Versions) base = hash_join(base, input.columns[clause.times[side]]);
    for (const Fingerprint column : input.columns) columns.push_back(hash_join(side, column));
  }
  base = combined_prints(base, print_set(fingerprints_of(rows::conjuncts_of(clause.condition), columns)));
  if (clause.type == JoinType::Mark) columns.insert(columns.begin() + clause.first_column(kRightSide), base);
  return {.base = base, .columns = items_at(columns, join.results())};
}

RelationPrint ScriptVersion::print_of_other(const Relation& relation) {
  RelationPrint made{print_of_identity(identity_across_scripts(relation))};
  if (comparison_.changes_python && python_step_of(relation) != nullptr) made.base = hash_integer(made.base);
  for (const RelationPtr& input : relation.inputs())
    made.base = combined_prints(hash_join(made.base, add(*input).rows()), add(*input).columns);
  while (made.columns.size() < relation.width()) made.columns.push_back(hash_join(made.base, made.columns.size()));
  return made;
}

/// Matches the calls as GroupTable does when it restores them.
void ScriptVersion::accept_edits(const GroupBy& groups, RelationPrint& made) {
  const std::string& state = name(output(groups));
  const auto* stored = comparison_.accepted.contains(state) ? dynamic_cast<const GroupBy*>(comparison_.old->owner_of(state)) : nullptr;
  if (stored == nullptr || !groups.input().properties().append_only()) return;
  const RelationPrint& before = comparison_.old->print(*stored);
  if (before.base != made.base || before.columns.size() != made.columns.size() || before.columns == made.columns) return;
  for (std::size_t column = 0; column < made.columns.size(); ++column) {
    if (before.columns[column] == made.columns[column]) continue;
    const Attribute& was = stored->columns()[column];
    const Attribute& is = groups.columns()[column];
    const bool has_moved =
        std::ranges::count(before.columns, made.columns[column]) + std::ranges::count(made.columns, before.columns[column]) > 0;
    if (has_moved || was.type.or_null() != is.type.or_null() || !rows::is_edit_of_aggregate(was.origin, is.origin)) return;
  }
  made.columns = before.columns;
  comparison_.accepted.erase(state);
}

std::vector<const Sink*> ScriptVersion::sinks() const {
  return mapped(relations().sinks, [](const RelationPtr& sink) { return static_cast<const Sink*>(sink.get()); });
}

bool ScriptVersion::has_user_functions() const {
  return std::ranges::any_of(all_, [](const RelationPtr& relation) { return names_user_function(identity_across_scripts(*relation)); });
}

std::optional<NodeId> ScriptVersion::node_named(const std::string& name) const {
  const auto found = std::ranges::find(graph().nodes, name, &GraphNode::name);
  return found == graph().nodes.end() ? std::nullopt : std::optional(static_cast<NodeId>(found - graph().nodes.begin()));
}

std::vector<NodeId> ScriptVersion::states(const Relation& relation) const {
  const auto found = relations().states.find(&relation);
  return found == relations().states.end() ? std::vector<NodeId>() : found->second;
}

const Relation* ScriptVersion::owner_of(const std::string& state) const {
  for (const RelationPtr& relation : all_) {
    if (std::ranges::any_of(states(*relation), [&](NodeId node) { return name(node) == state; })) return relation.get();
  }
  return nullptr;
}

NodeId ScriptVersion::source(const Relation& leaf) const {
  const NodeId reader = states(leaf).front();
  return graph().nodes[reader].kind == GraphNode::Kind::Source ? reader : edge_into(graph(), reader).from;
}

bool ScriptVersion::uses_watermark(const Relation& relation) const {
  if (states(relation).empty() || dynamic_cast<const Sink*>(&relation) != nullptr) return false;
  if (const auto* groups = dynamic_cast<const GroupBy*>(&relation)) return groups->spec().windowing.has_value();
  if (const auto* join = dynamic_cast<const Join*>(&relation)) {
    const JoinPlan& plan = join->plan();
    if (plan.strategy == JoinPlan::Strategy::Regular) return plan.retention.front().until || plan.retention.back().until;
    return plan.strategy != JoinPlan::Strategy::Lookup;
  }
  const auto is_time = [](const Attribute& column) { return column.time == TimeKind::Event || column.window || column.after_watermark_ms; };
  return std::ranges::any_of(relation.inputs(), [&](const RelationPtr& input) { return std::ranges::any_of(input->columns(), is_time); });
}

Relations upstream_of(const Relation& relation) { return inputs_first({relation.shared_from_this()}); }

const GraphEdge& edge_into(const JobGraph& graph, NodeId node, std::uint32_t input) {
  return *std::ranges::find_if(graph.edges, [&](const GraphEdge& edge) { return edge.to == node && edge.input == input; });
}

rows::RowTypePtr row_type_of(const GraphEdge& edge) { return static_cast<const rows::RowType*>(edge.type)->shared_from_this(); }

std::string title_of(const Relation& sink_or_leaf) {
  if (const auto* sink = dynamic_cast<const Sink*>(&sink_or_leaf))
    return (sink->table().is_view ? "view '" : "sink '") + sink->name() + "'";
  const auto* scan = dynamic_cast<const Scan*>(&sink_or_leaf);
  return scan != nullptr ? "table '" + scan->table().table.connected.spec().name + "'" : "VALUES";
}

}  // namespace weir::sql
