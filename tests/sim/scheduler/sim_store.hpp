// The checkpoint store of a simulated job: chunks in memory. It outlives kills.
#pragma once

#include <map>
#include <vector>

#include <weir/coordination/checkpoint_coordinator.hpp>
#include <weir/coordination/restore.hpp>

namespace weir::sim {

class SimStore {
 public:
  /// Of the `node`th operator of a task.
  void add(const Plan& plan, std::uint32_t task, CheckpointId checkpoint, std::uint32_t node, StateChunk chunk);
  /// What a task has stored for a checkpoint with which it is done.
  StoredParts take_parts(std::uint32_t task, CheckpointId checkpoint, SnapshotMode mode);
  /// An attempt begins, whose checkpoints may have the numbers of some that never became complete.
  void forget_unfinished() { parts_.clear(); }
  /// What the tasks of a plan get of a checkpoint; null: of none.
  std::vector<RestoredTask> restored(const Plan& plan, const Manifest* manifest) const;

 private:
  std::map<ChunkId, StateChunk> chunks_;
  std::map<std::pair<std::uint32_t, CheckpointId>, StoredParts> parts_;
  std::uint32_t sequence_ = 0;
};

}  // namespace weir::sim
