#include <weir/shell/view_suspension.hpp>

#include <algorithm>
#include <ranges>

#include <weir/base/error_codes.hpp>
#include <weir/base/exception_text.hpp>
#include <weir/node/admin_api.hpp>
#include <weir/node/bundle.hpp>
#include <weir/shell/backfill_job.hpp>
#include <weir/shell/sql_support.hpp>
#include <weir/sql/job_relations.hpp>
#include <weir/sql/optimiser.hpp>
#include <weir/sql/scan.hpp>
#include <weir/sql/sink.hpp>
#include <weir/sql/suspended_view.hpp>

namespace weir::shell {
namespace {

constexpr std::size_t kLongestStoredFailure = 2000;  // bytes; each suspended view has a copy in the replicated state

/// Returns the operator with this name and all operators downstream of it. Edges are in the order of their receivers.
std::set<NodeId> operators_after(const JobGraph& graph, const std::string& name) {
  const auto failed = std::ranges::find(graph.nodes, name, &GraphNode::name);
  std::set<NodeId> found{static_cast<NodeId>(failed - graph.nodes.begin())};
  for (const GraphEdge& edge : graph.edges) {
    if (found.contains(edge.from)) found.insert(edge.to);
  }
  return found;
}

std::string key_of_view(const sql::Sink& view) { return CatalogObject{CatalogObject::Kind::MaterializedView, view.name()}.key(); }

/// Whether the sink reads the table that is at fault. Unless `column` is empty, it must also need that column.
bool reads_table(const sql::RelationPtr& sink, const std::string& table, const std::string& column) {
  std::map<const sql::Relation*, std::set<std::uint32_t>> wanted;
  const sql::Relations relations = sql::inputs_first({sink});
  for (const sql::RelationPtr& relation : std::views::reverse(relations)) {
    const std::set<std::uint32_t>& own = wanted[relation.get()];
    const std::vector<sql::ColumnList> needed = relation->needs({own.begin(), own.end()});
    for (std::size_t input = 0; input < needed.size(); ++input)
      wanted[&relation->input(input)].insert(needed[input].begin(), needed[input].end());
    const auto* scan = dynamic_cast<const sql::Scan*>(relation.get());
    if (scan == nullptr || scan->table().table.connected.spec().name != table) continue;
    const auto is_at_fault = [&](std::uint32_t index) {
      const rows::FieldPath* const path = scan->path_of(index);
      return path != nullptr && scan->table().fields[path->front()].name == column;
    };
    if (column.empty() || std::ranges::any_of(own, is_at_fault)) return true;
  }
  return false;
}

/// Returns the keys of the views that the failed operator feeds. If a shared source names a column, only the views that need it count. If
/// there are none, as for a column of the key or the watermark, all readers of the table count.
std::set<std::string> failed_views(const sql::ScriptJob& job, const ErrorDetails& failure) {
  const sql::JobRelations& relations = *job.planned.relations;
  const std::set<NodeId> operators = operators_after(job.planned.graph, failure.operator_name);
  const auto views_if = [&](const auto& condition) {
    std::set<std::string> keys;
    for (const sql::RelationPtr& sink : relations.sinks) {
      if (operators.contains(relations.streams.at(sink.get()).node) && condition(sink))
        keys.insert(key_of_view(static_cast<const sql::Sink&>(*sink)));
    }
    return keys;
  };
  for (const std::string& column : {failure.path, std::string()}) {
    if (failure.code != error_codes::kSourceTableFault) break;
    std::set<std::string> keys = views_if([&](const sql::RelationPtr& sink) { return reads_table(sink, failure.subject, column); });
    if (!keys.empty()) return keys;
  }
  return views_if([](const sql::RelationPtr& /*sink*/) { return true; });
}

/// A view that reads a failed one is affected even if it does not use the columns whose computation has failed.
std::set<std::string> views_affected_by(const sql::ScriptJob& job, const ErrorDetails& failure) {
  std::set<std::string> keys = failed_views(job, failure);
  for (std::size_t known = 0; std::exchange(known, keys.size()) != keys.size();) {
    for (const CatalogObject& view : job.views) {
      if (std::ranges::any_of(view.reads, [&](const std::string& key) { return keys.contains(key); })) keys.insert(view.key());
    }
  }
  return keys;
}

/// Returns the operators that the plan `after` lacks, unless they have served a view that continues.
std::vector<std::string> operators_of_suspended(const sql::PlannedJob& before, const JobGraph& after, const CatalogLinks& suspended) {
  std::set<NodeId> needed;
  for (const sql::RelationPtr& sink : before.relations->sinks) {
    if (suspended.defined(key_of_view(static_cast<const sql::Sink&>(*sink))) == nullptr)
      needed.insert(before.relations->streams.at(sink.get()).node);
  }
  for (const GraphEdge& edge : std::views::reverse(before.graph.edges)) {
    if (needed.contains(edge.to)) needed.insert(edge.from);
  }
  std::vector<std::string> operators;
  for (NodeId node = 0; node < before.graph.nodes.size(); ++node) {
    const std::string& name = before.graph.nodes[node].name;
    if (!needed.contains(node) && std::ranges::count(after.nodes, name, &GraphNode::name) == 0) operators.push_back(name);
  }
  return operators;
}

SuspensionPlan views_to_suspend(const ScriptBundle& bundle, const Options& options, const std::vector<wire::JobFailure>& failures) {
  const sql::PlannedScript planned = plan_bundle(bundle, options);
  const sql::ScriptJob& job = *planned.jobs().at(0);
  const sql::JobRelations& relations = *job.planned.relations;
  std::map<std::string, std::string> affected;  // with their errors
  for (const auto& [message, details] : failures) {
    if (std::ranges::count(job.planned.graph.nodes, details.operator_name, &GraphNode::name) == 0) continue;
    for (const std::string& key : views_affected_by(job, details))
      affected.try_emplace(key, sql::shortened(message, kLongestStoredFailure));
  }
  if (affected.empty()) throw Failure("the failure is not that of an operator");
  CatalogLinks suspended;
  bool has_others = false;
  for (const sql::RelationPtr& relation : relations.sinks) {
    const auto& sink = static_cast<const sql::Sink&>(*relation);
    if (sql::suspended_layout(sink) != nullptr) continue;
    if (!affected.contains(key_of_view(sink))) {
      has_others = true;
      continue;
    }
    CatalogObject& view = suspended.defines.emplace_back(*std::ranges::find(job.views, sink.name(), &CatalogObject::name));
    view.failure = affected.at(view.key());
    view.follows_failure = std::ranges::any_of(view.reads, [&](const std::string& key) { return affected.contains(key); });
    view.layout = sink.view_layout(relations.streams.at(&sink.input())).text();
  }
  if (!has_others || suspended.defines.empty()) throw Failure("the failure affects all views of the job");

  CatalogLinks stored = parse_links(bundle.stored).or_throw();
  for (CatalogObject& object : stored.defines) {
    if (const CatalogObject* view = suspended.defined(object.key())) object = *view;
  }
  ScriptBundle without = bundle;
  without.stored = links_text(stored);
  const sql::PlannedScript remaining = plan_bundle(without, options);
  const sql::PlannedJob& after = remaining.jobs().at(0)->planned;
  if (const std::string obstacle = obstacle_to_backfill(after, job.planned, options); !obstacle.empty())
    throw Failure("the failed views could not be computed again: " + obstacle);
  return {links_text(suspended), operators_of_suspended(job.planned, after.graph, suspended)};
}

}  // namespace

api::ScriptInfo plan_suspension(const api::ScriptRequest& request) {
  try {
    const auto failures = api::from_json<JobFailures>(request.script).or_throw().failures;
    return {.printed = api::to_json(views_to_suspend(read_owned_bundle(request.name.value()), Options(request.options), failures))};
  } catch (...) {
    return {.errors = {{current_exception_text()}}};
  }
}

}  // namespace weir::shell
