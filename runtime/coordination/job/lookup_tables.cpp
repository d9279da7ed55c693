#include <weir/coordination/lookup_tables.hpp>

#include <algorithm>

#include <weir/coordination/watermark_reset.hpp>

namespace weir {
namespace {

bool brings_table(const GraphEdge& edge) { return edge.channel == InputChannel::Kind::Table; }

/// True if everything that an operator emits ends in lookup tables.
bool leads_only_to_tables(const JobGraph& graph, NodeId node) {
  return graph.nodes[node].kind != GraphNode::Kind::Sink && std::ranges::all_of(graph.edges, [&](const GraphEdge& edge) {
           return edge.from != node || brings_table(edge) || edge.channel == InputChannel::Kind::Feedback ||
                  leads_only_to_tables(graph, edge.to);
         });
}

/// Returns a lookup, the operators that feed its table, and the other lookups that any of them feeds.
LookupTables sharing_tables_with(const JobGraph& graph, NodeId lookup) {
  LookupTables group{{lookup}, {}, {}};
  for (std::size_t before = 0; before != group.anew.size() + group.feeding.size();) {
    before = group.anew.size() + group.feeding.size();
    for (const GraphEdge& edge : graph.edges) {
      if (group.feeding.contains(edge.to) || (brings_table(edge) && group.anew.contains(edge.to))) group.feeding.insert(edge.from);
      if (!group.feeding.contains(edge.from)) continue;
      if (brings_table(edge)) group.anew.insert(edge.to);
      else if (leads_only_to_tables(graph, edge.to)) group.feeding.insert(edge.to);
    }
  }
  return group;
}

/// Returns why the tables cannot be reloaded safely, or "" if they can.
std::string reload_obstacle(const JobGraph& graph, const LookupTables& group) {
  for (const NodeId id : group.feeding) {
    const GraphNode& node = graph.nodes[id];
    if (std::ranges::count(node.reads, "-") > 0) return "source '" + node.name + "' reads standard input";
    if (node.kind == GraphNode::Kind::Source && !node.rereadable) return "source '" + node.name + "' is not declared as replayable";
  }
  for (const GraphEdge& edge : graph.edges) {
    if (!group.feeding.contains(edge.from) || group.feeding.contains(edge.to) || brings_table(edge)) continue;
    return "'" + graph.nodes[edge.to].name + "' would get the records of '" + graph.nodes[edge.from].name + "' again";
  }
  return {};
}

template <class Unwanted>
void erase_chunks(StoredOperator& op, const Unwanted& unwanted) {
  for (StoredTask& task : op.tasks) std::erase_if(task.chunks, unwanted);
}

}  // namespace

LookupTables lookup_tables(const JobGraph& graph, const std::vector<std::string>& drop_state) {
  const auto is_asked_for = [&](NodeId lookup) { return std::ranges::count(drop_state, graph.nodes[lookup].name + "/rows") > 0; };
  LookupTables all;
  for (const GraphEdge& edge : graph.edges) {
    if (!brings_table(edge)) continue;
    LookupTables group = sharing_tables_with(graph, edge.to);
    const std::string harm = reload_obstacle(graph, group);
    if (!harm.empty() && std::ranges::none_of(group.anew, is_asked_for)) {
      KeptTable& kept = all.kept[edge.to] = {harm, {}};
      for (const NodeId node : group.feeding) kept.files.insert(graph.nodes[node].reads.begin(), graph.nodes[node].reads.end());
      continue;
    }
    all.anew.merge(group.anew);
    all.feeding.merge(group.feeding);
  }
  std::erase_if(all.kept, [&](const auto& lookup) { return all.anew.contains(lookup.first); });
  return all;
}

std::string kept_table_text(const std::string& lookup, const std::string& why) {
  return "lookup '" + lookup + "' keeps its table, since " + why + "; to reload it anyway, pass --drop-state '" + lookup + "/rows'";
}

void renew_tables(const Plan& plan, StoredJob& stored) {
  reset_watermarks(plan, stored);
  const LookupTables tables = lookup_tables(plan.graph, plan.options.drop_state);
  std::vector<std::string> channels;  // the prefixes of chunks that hold in-flight rows of those tables
  for (std::size_t number = 0; number < plan.graph.edges.size(); ++number) {
    const GraphEdge& edge = plan.graph.edges[number];
    if (!tables.feeding.contains(edge.to) && !(brings_table(edge) && tables.anew.contains(edge.to))) continue;
    for (const char* end : {"in:", "dealt:", "out:"}) channels.push_back(end + plan.labels[number] + ":");
  }
  for (NodeId id = 0; id < plan.graph.nodes.size(); ++id) {
    const auto found = stored.operators.find(plan.graph.nodes[id].name);
    if (found == stored.operators.end()) continue;
    StoredOperator& op = found->second;
    erase_chunks(op, [&](const StateChunk& chunk) {
      const auto is_on = [&](const std::string& channel) { return chunk.table.starts_with(channel); };
      if (chunk.kind == ChunkKind::InFlight) return std::ranges::any_of(channels, is_on);
      return tables.feeding.contains(id) || (tables.anew.contains(id) && (chunk.table == "rows" || chunk.table == "progress"));
    });
    if (tables.kept.contains(id) && !op.tasks.empty())
      op.tasks.front().chunks.push_back({kInheritedTable, ChunkKind::Union, {}, Columns()});
  }
}

}  // namespace weir
