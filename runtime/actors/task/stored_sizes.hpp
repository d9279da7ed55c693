// Estimates the encoded size of each operator's state from its snapshots, because tables do not count the heap memory that their entries
// own. The estimate is the size of the last full snapshot plus the later deltas. A delta counts only as far as the tables have grown, since
// the rest of it must be updates of existing entries.
//
// Single-threaded.
#pragma once

#include <cstdint>
#include <vector>

#include <weir/dataflow/element.hpp>
#include <weir/state/table.hpp>

namespace weir {

class StoredSizes {
 public:
  void add(CheckpointId checkpoint, std::uint32_t node, const StateChunk& chunk);
  /// Call it after all chunks of the checkpoint were added. `table_bytes` is the memory that the task's tables report.
  void finish(CheckpointId checkpoint, SnapshotMode mode, std::uint64_t table_bytes);

  /// Returns the sizes by operator. Trailing operators without stored state are omitted.
  const std::vector<std::uint64_t>& bytes() const { return bytes_; }

 private:
  struct Stored {
    std::uint64_t entry_bytes = 0;
    std::uint64_t entries = 0;
    std::uint64_t list_bytes = 0;
  };

  CheckpointId checkpoint_ = 0;
  std::vector<Stored> open_;         // the checkpoint in progress
  std::vector<std::uint64_t> full_;  // entry bytes in the last full snapshot
  std::vector<Stored> deltas_;       // the deltas since that snapshot
  std::uint64_t table_bytes_ = 0;    // at the full snapshot
  std::vector<std::uint64_t> bytes_;
};

}  // namespace weir
