// Declared as state, a SnapshotWatch hears of every snapshot of its task. A delta builds on the snapshot before it, whose checkpoint is
// therefore complete. A source that lets its server forget what was read learns that sooner as a CheckpointListener.
#pragma once

#include <functional>

#include <weir/state/table.hpp>

namespace weir {

/// Stores nothing.
class SnapshotWatch final : public Table {
 public:
  explicit SnapshotWatch(std::function<void(SnapshotMode)> frozen) : frozen_(std::move(frozen)) {}

  void freeze(SnapshotMode mode) override { frozen_(mode); }
  bool write_some(std::size_t, const ChunkSink&) override { return true; }
  void discard() override {}
  void restore(const StateChunk&) override {}
  std::size_t memory_bytes() const override { return 0; }

 private:
  std::function<void(SnapshotMode)> frozen_;
};

}  // namespace weir
