// Finds the chunks that a store no longer needs, at a cost that follows what has changed. It counts the references to each chunk from
// manifests and from part lists (part_list.hpp), so each list is read once. The counts are in memory only, about 130 bytes per chunk. Pure.
#pragma once

#include <weir/state/part_list.hpp>

namespace weir {

class LiveChunks {
 public:
  /// Returns no members if the store lacks the list, and an Error if the list is corrupt.
  using ReadMembers = std::function<Result<std::vector<PartReference>>(const ChunkId&)>;

  explicit LiveChunks(ReadMembers read) : read_(std::move(read)) {}

  /// Sets the chunks that an owner, such as a checkpoint, refers to.
  void hold(std::uint64_t owner, std::vector<ChunkId> chunks);
  void release(std::uint64_t owner);
  bool has_owner(std::uint64_t owner) const { return owners_.contains(owner); }

  /// Also true for every chunk that a corrupt list may name.
  bool needs(const ChunkId& chunk) const;
  bool has_corrupt_lists() const { return !corrupt_.empty(); }
  /// Returns the chunks that have lost their last reference since the previous call.
  std::vector<ChunkId> take_garbage();

 private:
  struct Referenced {
    std::size_t count = 0;
    std::vector<ChunkId> members;
  };

  ReadMembers read_;
  std::map<std::uint64_t, std::vector<ChunkId>> owners_;
  std::map<ChunkId, Referenced> chunks_;
  std::vector<ChunkId> corrupt_;
  std::vector<ChunkId> garbage_;
};

}  // namespace weir
