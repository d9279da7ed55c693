#include <weir/coordination/watermark_reset.hpp>

#include <algorithm>
#include <set>
#include <tuple>

#include <weir/dataflow/in_flight.hpp>

namespace weir {
namespace {

bool is_to_be_reset(const GraphNode& node, const std::vector<std::string>& drop_state) {
  return node.times == GraphNode::Times::Given && std::ranges::any_of(drop_state, [&](const std::string& state) {
           return names_watermark(state) && (state == node.name || state == node.name + "/watermark");
         });
}

void add_with_downstream(const JobGraph& graph, NodeId node, std::set<NodeId>& nodes) {
  if (!nodes.insert(node).second) return;
  for (const GraphEdge& edge : graph.edges) {
    if (edge.from == node) add_with_downstream(graph, edge.to, nodes);
  }
}

/// A checkpoint does not record what a list is for. The schemas keep a user's own list of a similar name from being taken for progress.
bool lists_progress(const StateChunk& chunk) {
  const Schema schema = parse_schema(chunk.schema).or_throw();
  if (chunk.table == "passed" && schema == Codec<std::vector<std::int64_t>>::schema()) return true;    // PassedTime
  if (schema == Codec<std::tuple<std::uint32_t, std::uint32_t, std::int64_t>>::schema()) return true;  // GoneUntil
  // FiredUpTo, DoneWith and ClosedWindows: a range of key groups with a time
  return schema.fields.size() > 2 && schema.fields[0].first == "first_group" && schema.fields[1].first == "end_group";
}

bool stores_progress(const StateChunk& chunk, const GraphNode& node) {
  if (chunk.kind == ChunkKind::InFlight) return is_watermark(chunk);
  if (chunk.kind != ChunkKind::Union) return false;
  if (chunk.table == kTaskTable) return true;
  if (node.times == GraphNode::Times::Given && (chunk.table == "progress" || chunk.table == "watermark")) return true;
  return chunk.block.rows > 0 && lists_progress(chunk);
}

}  // namespace

void reset_watermarks(const Plan& plan, StoredJob& stored) {
  std::set<NodeId> nodes;
  for (NodeId id = 0; id < plan.graph.nodes.size(); ++id) {
    if (is_to_be_reset(plan.graph.nodes[id], plan.options.drop_state)) add_with_downstream(plan.graph, id, nodes);
  }
  if (nodes.empty()) return;
  for (NodeId id = 0; id < plan.graph.nodes.size(); ++id) {
    const GraphNode& node = plan.graph.nodes[id];
    const auto found = stored.operators.find(node.name);
    if (found == stored.operators.end()) continue;
    // The head of a task stores the watermarks in flight of all its operators. Those of other streams are sent again.
    const auto is_left_out = [&](const StateChunk& chunk) {
      return (nodes.contains(id) || chunk.kind == ChunkKind::InFlight) && stores_progress(chunk, node);
    };
    for (StoredTask& task : found->second.tasks) std::erase_if(task.chunks, is_left_out);
  }
}

}  // namespace weir
