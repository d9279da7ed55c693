#include <weir/operators/lookup_join.hpp>

#include <weir/base/operator_warning.hpp>

namespace weir {
namespace {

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
  const auto of_table = detail::reachable(graph, table.node(), detail::Direction::Upstream);
  for (const NodeId node : detail::reachable(graph, stream.node(), detail::Direction::Upstream)) {
    if (graph.nodes[node].kind != GraphNode::Kind::Source || !of_table.contains(node)) continue;
    throw Failure("lookup '" + name + "': the stream and its table both come from '" + graph.nodes[node].name +
                  "', which would deadlock; give the table a source of its own");
  }
}

}  // namespace weir
