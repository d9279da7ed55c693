// Object stores charge time and money per request, so chunks are uploaded in packs: objects that are the concatenation of many chunks. A
// pack has a random name and is never changed, so any number of nodes can upload at once. The checkpoint's index locates the chunks.
//
// The functions block, use a few threads and a few packs of memory, and throw what RemoteFolder and the callbacks throw. The callbacks run
// on the calling thread.
#pragma once

#include <functional>
#include <map>
#include <span>

#include <weir/state/checkpoint_store.hpp>
#include <weir/state/remote_folder.hpp>

namespace weir {

/// A range of a pack.
struct PackRange {
  std::string pack;  // the object's name
  std::uint64_t pack_bytes = 0;
  std::uint64_t offset = 0;
  std::uint64_t bytes = 0;
  std::uint64_t checksum = 0;  // of a chunk: as CheckpointStore::checksum_of() returns it

  friend bool operator==(const PackRange&, const PackRange&) = default;
};

using PackedChunks = std::map<ChunkId, PackRange>;

/// For messages between nodes.
std::string encode_packed_chunks(const PackedChunks& chunks);
Result<PackedChunks> decode_packed_chunks(std::string_view bytes);

/// Appends a chunk to a pack and returns its checksum, as CheckpointStore::append_to() does.
using AppendChunk = std::function<std::uint64_t(const ChunkId& id, std::string& pack)>;
/// The checksum for a chunk that does not come from a CheckpointStore.
std::uint64_t chunk_checksum(const ChunkId& id, std::string_view bytes);

/// Chunks that the store lacks. A plan may be divided among nodes, which all use the same prefix.
struct UploadPlan {
  std::string prefix;  // of the packs' names
  std::vector<ChunkId> chunks;
};

/// Calls `uploaded` for each pack that is durable, so that a retry can skip it.
void upload_chunks(RemoteFolder& folder, const UploadPlan& plan, const AppendChunk& append,
                   const std::function<void(const PackedChunks&)>& uploaded);

struct StoredChunks {
  /// As CheckpointStore::lease().
  std::function<Result<std::shared_ptr<const ChunkLease>>(const ChunkId&)> lease;
  /// What a missing or corrupt chunk does to the upload.
  enum class Unreadable : std::uint8_t { Fail, Skip } unreadable = Unreadable::Fail;
};

/// Like upload_chunks(), but verifies the chunks and sends them from the file of their store. Throws Failure if one is deleted meanwhile.
void upload_stored_chunks(RemoteFolder& folder, const UploadPlan& plan, const StoredChunks& stored,
                          const std::function<void(const PackedChunks&)>& uploaded);

/// Passes verified chunks to `take`, a few MiB at a time and in any order. Neighbours in a pack share a request. Throws PermanentFailure if
/// a chunk is missing or corrupt.
void download_chunks(RemoteFolder& folder, const PackedChunks& chunks, const std::function<void(std::vector<Chunk>)>& take);

using ChunkContents = std::map<ChunkId, std::vector<std::byte>>;
/// Likewise, into memory.
ChunkContents download_all_chunks(RemoteFolder& folder, const PackedChunks& chunks);

}  // namespace weir
