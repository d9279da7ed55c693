// Records how long a task spent in each phase of its recent checkpoints, including a pending one. Pure: one thread, no clock.
#pragma once

#include <cstdint>
#include <vector>

#include <weir/dataflow/task_figures.hpp>

namespace weir {

class CheckpointPhases {
 public:
  /// Moves a checkpoint forward to a phase. A new checkpoint abandons all older ones that have not been handed to the store.
  void reach(std::uint64_t checkpoint, wire::CheckpointPhase phase, std::int64_t now_ns);
  void add_bytes(std::uint64_t checkpoint, std::uint64_t bytes);

  std::vector<wire::TaskCheckpoint> look(std::int64_t now_ns) const;

 private:
  struct Entry {
    wire::TaskCheckpoint figures;
    std::int64_t since_ns = 0;  // in its phase

    void count_until(std::int64_t now_ns);
    void reach(wire::CheckpointPhase phase, std::int64_t now_ns);
  };

  std::vector<Entry> entries_;  // oldest first
};

}  // namespace weir
