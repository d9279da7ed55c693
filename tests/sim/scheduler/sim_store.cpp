#include "sim/scheduler/sim_store.hpp"

#include <utility>

namespace weir::sim {

void SimStore::add(const Plan& plan, std::uint32_t task, CheckpointId checkpoint, std::uint32_t node, StateChunk chunk) {
  const TaskWiring& wiring = plan.tasks[task];
  const NodeId id = plan.vertices[wiring.vertex].nodes[node];
  PartReference part;
  part.chunk = {checkpoint, id, wiring.index, sequence_++};
  part.table = chunk.table;
  part.kind = chunk.kind;
  part.schema = chunk.schema;
  part.rows = chunk.block.rows;
  part.groups = plan.groups_of(task);
  part.bytes = chunk.block.size_bytes();
  chunks_.insert_or_assign(part.chunk, std::move(chunk));
  parts_[{task, checkpoint}].parts[id].push_back(std::move(part));
}

StoredParts SimStore::take_parts(std::uint32_t task, CheckpointId checkpoint, SnapshotMode mode) {
  StoredParts parts = std::move(parts_[{task, checkpoint}]);
  parts_.erase({task, checkpoint});
  parts.mode = mode;
  return parts;
}

std::vector<RestoredTask> SimStore::restored(const Plan& plan, const Manifest* manifest) const {
  StoredJob stored;
  stored.key_groups = plan.options.key_groups;
  if (manifest == nullptr) return restore_tasks(plan, stored);
  for (const OperatorParts& parts : manifest->operators) {
    stored.operators[parts.name].parallelism = parts.parallelism;
    for (const PartReference& part : parts.parts) stored.add(parts.name, part, chunks_.at(part.chunk).block.copy());
  }
  return restore_tasks(plan, stored);
}

}  // namespace weir::sim
