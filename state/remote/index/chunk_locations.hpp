// Where the chunks of a checkpoint are in the packs, in 48 bytes per chunk. It counts the references to each chunk, which
// keeps StoredPack::live_bytes exact without a walk over all chunks. One thread at a time.
#pragma once

#include <unordered_set>

#include <weir/state/pack_table.hpp>

namespace weir {

class ChunkLocations {
 public:
  using Filter = std::function<bool(const ChunkId&, const PackLocation&)>;

  /// Null unless the chunk is in a reusable pack. Valid until the next change.
  const PackLocation* find(const ChunkId& id) const;
  /// Has no effect if the chunk is in a reusable pack already.
  void add(const ChunkId& id, PackLocation location);

  void reference(const ChunkId& id) { ++entry(id).references; }
  void release(const ChunkId& id);
  /// Drops all references, and the locations that the filter rejects.
  void reset(const Filter& keeps);
  /// Forgets the chunks without references.
  void forget_unreferenced();
  /// Ends the reuse of the packs that have become sparse.
  void retire_sparse_packs();

 private:
  struct Entry {
    std::uint32_t sequence = 0;
    std::uint32_t references = 0;
    PackLocation location = {};
  };
  struct Hash {
    std::size_t operator()(const ChunkId& id) const;
  };

  Entry& entry(const ChunkId& id);
  void relocate(Entry& entry, PackLocation location);
  void note_change(const PackPtr& pack);

  std::unordered_map<ChunkId, std::vector<Entry>, Hash> blocks_;  // chunks with neighbouring sequence numbers, in ascending order
  std::unordered_set<ChunkId, Hash> unreferenced_blocks_;         // may have entries without references
  std::vector<std::weak_ptr<StoredPack>> changed_packs_;          // since retire_sparse_packs(); a pack may repeat
};

}  // namespace weir
