#include <weir/shell/affected_views.hpp>

#include <algorithm>
#include <ranges>

#include <weir/base/error_codes.hpp>
#include <weir/sql/job_relations.hpp>
#include <weir/sql/optimiser.hpp>
#include <weir/sql/scan.hpp>

namespace weir::shell {
namespace {

/// Returns the operator with this name and all operators downstream of it. Edges are in the order of their receivers.
std::set<NodeId> operators_after(const JobGraph& graph, const std::string& name) {
  const auto failed = std::ranges::find(graph.nodes, name, &GraphNode::name);
  if (failed == graph.nodes.end()) return {};
  std::set<NodeId> found{static_cast<NodeId>(failed - graph.nodes.begin())};
  for (const GraphEdge& edge : graph.edges) {
    if (found.contains(edge.from)) found.insert(edge.to);
  }
  return found;
}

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

}  // namespace

std::string key_of_view(const sql::Sink& view) { return CatalogObject{CatalogObject::Kind::MaterializedView, view.name()}.key(); }

std::set<std::string> views_affected_by(const sql::ScriptJob& job, const ErrorDetails& failure) {
  std::set<std::string> keys = failed_views(job, failure);
  for (std::size_t known = 0; std::exchange(known, keys.size()) != keys.size();) {
    for (const CatalogObject& view : job.views) {
      if (std::ranges::any_of(view.reads, [&](const std::string& key) { return keys.contains(key); })) keys.insert(view.key());
    }
  }
  return keys;
}

}  // namespace weir::shell
