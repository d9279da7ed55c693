// The checkpoints of one job in an object store. A savepoint has the same layout, with one index.
//
//   writers/EPOCH               a claim; only the writer with the highest epoch may complete checkpoints and delete objects
//   data/EPOCH-ROUND-RANDOM     a pack (chunk_packs.hpp)
//   index/EPOCH-SEQUENCE        a checkpoint (remote_index.hpp), written after its packs; the highest name is the newest
//
// No name contains a checkpoint number, because those repeat after a restore. The functions block, and throw as RemoteFolder does.
#pragma once

#include <weir/state/chunk_packs.hpp>

namespace weir {

/// Small values that are stored atomically with a checkpoint, such as the job's definition.
using CheckpointAttachments = std::map<std::string, std::string>;

struct RemoteCheckpoint {
  Manifest manifest;
  PackedChunks chunks = {};  // all that the manifest names
  CheckpointAttachments attachments = {};

  /// The chunks that a part of the manifest names.
  PackedChunks chunks_for(const Manifest& piece) const;
};

/// Empty if no checkpoint is complete. A running writer may delete the result at any time, so a job that continues in the same folder
/// uses RemoteWriter::newest() instead.
std::optional<RemoteCheckpoint> read_newest_checkpoint(RemoteFolder& folder);

}  // namespace weir
