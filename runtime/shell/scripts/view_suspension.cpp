#include <weir/shell/view_suspension.hpp>

#include <algorithm>

#include <weir/base/exception_text.hpp>
#include <weir/node/bundle.hpp>
#include <weir/shell/backfill_job.hpp>
#include <weir/shell/sql_support.hpp>
#include <weir/sql/job_relations.hpp>
#include <weir/sql/sink.hpp>
#include <weir/sql/suspended_view.hpp>

namespace weir::shell {
namespace {

/// Returns the operator with this name and all operators downstream of it. Edges are in the order of their receivers.
std::set<NodeId> operators_after(const JobGraph& graph, const std::string& name) {
  const auto failed = std::ranges::find(graph.nodes, name, &GraphNode::name);
  if (failed == graph.nodes.end()) throw Failure("the failure is not that of an operator");
  std::set<NodeId> found{static_cast<NodeId>(failed - graph.nodes.begin())};
  for (const GraphEdge& edge : graph.edges) {
    if (found.contains(edge.from)) found.insert(edge.to);
  }
  return found;
}

std::string key_of_view(const sql::Sink& view) { return CatalogObject{CatalogObject::Kind::MaterializedView, view.name()}.key(); }

/// Returns keys. A view that reads a failed one is affected even if it does not use the columns whose computation has failed.
std::set<std::string> views_affected_by(const sql::ScriptJob& job, const std::string& failed_operator) {
  const sql::JobRelations& relations = *job.planned.relations;
  const std::set<NodeId> operators = operators_after(job.planned.graph, failed_operator);
  std::set<std::string> keys;
  for (const sql::RelationPtr& sink : relations.sinks) {
    if (operators.contains(relations.streams.at(sink.get()).node)) keys.insert(key_of_view(static_cast<const sql::Sink&>(*sink)));
  }
  for (std::size_t known = 0; std::exchange(known, keys.size()) != keys.size();) {
    for (const CatalogObject& view : job.views) {
      if (std::ranges::any_of(view.reads, [&](const std::string& key) { return keys.contains(key); })) keys.insert(view.key());
    }
  }
  return keys;
}

CatalogLinks views_to_suspend(const ScriptBundle& bundle, const Options& options, const std::string& failed_operator) {
  const sql::PlannedScript planned = plan_bundle(bundle, options);
  const sql::ScriptJob& job = *planned.jobs().at(0);
  const sql::JobRelations& relations = *job.planned.relations;
  const std::set<std::string> affected = views_affected_by(job, failed_operator);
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
    view.failure = "it has failed";
    view.layout = sink.view_layout(relations.streams.at(&sink.input())).text();
  }
  if (!has_others || suspended.defines.empty()) throw Failure("the failure affects all views of the job");

  CatalogLinks stored = parse_links(bundle.stored).or_throw();
  for (CatalogObject& object : stored.defines) {
    if (const CatalogObject* view = suspended.defined(object.key())) object = *view;
  }
  ScriptBundle without = bundle;
  without.stored = links_text(stored);
  if (const std::string obstacle = obstacle_to_backfill(plan_bundle(without, options).jobs().at(0)->planned, job.planned, options);
      !obstacle.empty())
    throw Failure("the failed views could not be computed again: " + obstacle);
  return suspended;
}

}  // namespace

api::ScriptInfo plan_suspension(const api::ScriptRequest& request) {
  try {
    return {.printed = links_text(views_to_suspend(read_owned_bundle(request.name.value()), Options(request.options), request.script))};
  } catch (...) {
    return {.errors = {{current_exception_text()}}};
  }
}

}  // namespace weir::shell
