#include <weir/sql/paused_views.hpp>

#include <weir/dataflow/own_readers.hpp>
#include <weir/graph/run_cleanup.hpp>
#include <weir/operators/source.hpp>
#include <weir/sql/optimiser.hpp>
#include <weir/sql/scan.hpp>
#include <weir/sql/script_version.hpp>

namespace weir::sql {
namespace {

void pause_source(GraphNode& source, std::string reason) {
  auto* with_cleanup = source.make.target<FactoryWithCleanup>();
  OperatorFactory& make = with_cleanup != nullptr ? with_cleanup->make : source.make;
  make = [unpaused = std::move(make), reason = std::move(reason)] {
    std::unique_ptr<Operator> made = unpaused();
    dynamic_cast<ReadSplits&>(*made).suspend(reason);
    return made;
  };
}

}  // namespace

std::multimap<NodeId, const Scan*> sources_below(const RelationPtr& relation, const PlannedJob& job) {
  std::multimap<NodeId, const Scan*> sources;
  for (const RelationPtr& below : inputs_first({relation})) {
    const auto* scan = dynamic_cast<const Scan*>(below.get());
    const auto states = job.relations->states.find(scan);
    if (states != job.relations->states.end() && !states->second.empty())
      sources.emplace(source_of(job.graph, states->second.front()), scan);
  }
  return sources;
}

std::set<std::string> own_readers_below(const RelationPtr& relation, const PlannedJob& job) {
  std::set<std::string> names;
  for (const auto& [node, scan] : sources_below(relation, job)) {
    if (scan->table().own_reader != 0) names.insert(job.graph.nodes[node].name);
  }
  return names;
}

std::string obstacle_to_own_reader(const Scan& scan, const PlannedJob& job) {
  const std::vector<NodeId>& states = job.relations->states.at(&scan);
  const rows::ConnectedTable& table = scan.table().table.connected;
  const bool keeps_input = table.connector().ends_with("kafka") || table.connector() == "filesystem";
  if (!keeps_input || !scan.table().reading.consumes.empty()) return title_of(scan) + " cannot be read from two positions";
  if (states.size() > 1) return "the current rows of " + title_of(scan) + " are shared state";
  if (job.graph.nodes[states.front()].name != table.spec().name) return title_of(scan) + " is read in several ways";
  return {};
}

void pause_views(PlannedJob& job, const std::map<std::string, std::string>& failures) {
  std::map<NodeId, std::string> paused;  // with the name of a view
  for (const RelationPtr& sink : job.relations->sinks) {
    const std::string& view = static_cast<const Sink&>(*sink).name();
    if (!failures.contains(view)) continue;
    for (const auto& [node, scan] : sources_below(sink, job)) {
      if (scan->table().table.connected.connector() == "view") throw SqlError(sink->location(), "the view of another job cannot be paused");
      paused.try_emplace(node, view);
    }
  }
  for (const RelationPtr& sink : job.relations->sinks) {
    if (failures.contains(static_cast<const Sink&>(*sink).name())) continue;
    for (const auto& [node, scan] : sources_below(sink, job)) {
      if (paused.contains(node))
        throw SqlError(sink->location(), title_of(*scan) + " is paused until the failed view '" + paused.at(node) + "' is altered");
    }
  }
  for (const auto& [node, view] : paused)
    pause_source(job.graph.nodes[node], "materialized view '" + view + "' is suspended until it is altered: " + failures.at(view));
}

}  // namespace weir::sql
