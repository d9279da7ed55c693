#include <weir/coordination/shared_source_state.hpp>

#include <weir/dataflow/backfill_names.hpp>
#include <weir/graph/shared_source.hpp>

namespace weir {
namespace {

/// The operator that has the position of a table: its shared source or, in earlier releases, the table itself. Empty for a new table.
std::string stored_source_of(const std::string& table, const StoredJob& stored) {
  const auto found = stored.operators.find(table);
  if (found == stored.operators.end()) return {};
  std::string source;
  for (const StoredTask& task : found->second.tasks) {
    for (const StateChunk& chunk : task.chunks) {
      if (chunk.table.starts_with(kSourceMarker))
        return table.substr(0, backfill::prefix_size(table)) + chunk.table.substr(kSourceMarker.size());
      source = table;
    }
  }
  return source;
}

[[noreturn]] void refuse_moved_table(const std::string& first, const std::string& second, const char* change) {
  throw Failure("tables '" + first + "' and '" + second + "' " + change + ", and a position cannot move between sources; restore their " +
                "connection options, or give one of them another name and drop its state with --drop-state to read it again");
}

}  // namespace

SharedSourceState::SharedSourceState(const JobGraph& graph, const StoredJob& stored) {
  for (const auto& [name, op] : stored.operators) {
    if (std::string source = stored_source_of(name, stored); source != name) shared_.insert(std::move(source));
  }
  for (const GraphNode& node : graph.nodes) names_.push_back(is_shared_source(node) ? "" : node.name);
  std::map<std::string, std::string> first_tables;  // by stored source
  for (const GraphEdge& edge : graph.edges) {
    if (!is_shared_source(graph.nodes[edge.from])) continue;
    const std::string table = std::exchange(names_[edge.to], {});
    const std::string source = stored_source_of(table, stored);
    std::string& own = names_[edge.from];
    if (source.empty() || source == own) continue;
    if (!own.empty()) refuse_moved_table(first_tables[own], table, "had separate sources and now share one");
    if (first_tables.contains(source)) refuse_moved_table(first_tables[source], table, "shared a source and now have separate ones");
    first_tables[source] = table;
    own = source;
  }
}

}  // namespace weir
