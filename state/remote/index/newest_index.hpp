// What a cluster's restore needs of the newest checkpoint, without the gigabytes that read_newest_checkpoint() takes for a terabyte of
// state. Blocks, and throws as RemoteFolder does.
#pragma once

#include <weir/state/remote_checkpoint.hpp>

namespace weir {

/// The checkpoint without parts and chunks. Empty if none is complete.
std::optional<RemoteCheckpoint> read_newest_head(RemoteFolder& folder);
/// Likewise, but also reads all pages of the index, and throws Failure if a pack is missing.
std::optional<RemoteCheckpoint> read_head_and_check_packs(RemoteFolder& folder);

/// A cache of the locations of the checkpoint's chunks. One thread at a time.
class NewestChunks {
 public:
  NewestChunks();
  ~NewestChunks();

  /// As download_chunks(), for those of the chunks that the checkpoint has. Reads the index again if a chunk is not in the cache, and after
  /// a failure, which may mean that the cache is outdated.
  void download(RemoteFolder& folder, std::span<const ChunkId> chunks, const std::function<void(std::vector<Chunk>)>& take);
  void clear();

 private:
  struct Cache;
  std::unique_ptr<Cache> cache_;
};

}  // namespace weir
