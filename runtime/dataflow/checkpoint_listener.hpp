// A source that commits offsets or acknowledgements to its server may do so only for complete checkpoints. Such a source implements this
// interface in addition to Source<T>. It is called on the task's thread, and only in a job that stores checkpoints.
#pragma once

#include <map>
#include <string>

#include <weir/dataflow/source.hpp>

namespace weir {

/// Positions by split name.
using SplitPositions = std::map<std::string, SplitPosition>;

class CheckpointListener {
 public:
  virtual ~CheckpointListener() = default;

  /// The source's state is about to be frozen, with these positions of the task's splits. A reader may be one record ahead of its position
  /// there, unless the source has only one split. The checkpoint may never become complete.
  virtual void on_snapshot(CheckpointId checkpoint, const SplitPositions& positions) = 0;
  /// The checkpoint is complete. Also called for the one that was restored, and more than once. If the job ends with it, the source is
  /// destroyed next, unless it says still_publishing() (late_publishing.hpp).
  /// In a job that uploads its checkpoints, the call follows the upload, so later snapshots may precede it (pending_snapshots.hpp).
  virtual void on_complete(CheckpointId checkpoint) = 0;
};

}  // namespace weir
