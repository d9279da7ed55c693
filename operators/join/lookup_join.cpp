#include <weir/operators/lookup_join.hpp>

#include <set>

#include <weir/base/operator_warning.hpp>

namespace weir {
namespace {

/// Returns the node and all nodes upstream of it.
std::set<NodeId> upstream_of(const JobGraph& graph, NodeId node) {
  std::set<NodeId> found{node};
  for (std::size_t before = 0; before != found.size();) {
    before = found.size();
    for (const GraphEdge& edge : graph.edges) {
      if (found.contains(edge.to)) found.insert(edge.from);
    }
  }
  return found;
}

/// A marker table that only a restore creates. It is never written to a snapshot.
struct InheritedMark final : Table {
  void freeze(SnapshotMode) override {}
  bool write_some(std::size_t, const ChunkSink&) override { return true; }
  void discard() override {}
  void restore(const StateChunk&) override { restored = true; }
  std::size_t memory_bytes() const override { return 0; }

  bool restored = false;
};

}  // namespace

void SurplusRows::open(OperatorContext& context) {
  inherited_ = context.state().declare(kInheritedTable, std::make_unique<InheritedMark>()).restored;
}

void SurplusRows::refuse(const OperatorContext& context) {
  const std::string way = "to reload the table, resume or upgrade the job with --drop-state '" + context.name() + "/rows'";
  if (inherited_) throw PermanentFailure("the lookup restored its table from a checkpoint, but its source now has different rows; " + way);
  if (context.task() != 0 || std::exchange(warned_, true)) return;
  warn(context.name(), "the table is complete, so rows that its source has found since are ignored; " + way);
}

void refuse_common_source(const std::string& name, const StreamBase& stream, const StreamBase& table) {
  const JobGraph& graph = stream.graph();
  const auto of_table = upstream_of(graph, table.node());
  for (const NodeId node : upstream_of(graph, stream.node())) {
    if (graph.nodes[node].kind != GraphNode::Kind::Source || !of_table.contains(node)) continue;
    throw Failure("lookup '" + name + "': the stream and its table both come from '" + graph.nodes[node].name +
                  "', which would deadlock; give the table a source of its own");
  }
}

}  // namespace weir
