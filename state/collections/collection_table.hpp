// What LargeCollections needs from the ordinary table of a list or map state, which holds the small keys. Single-threaded.
#pragma once

#include <cstdint>
#include <memory>

#include <weir/state/hot_table.hpp>

namespace weir {

class LargeCollection;
class LargeCollections;

class CollectionTable : public HotTable {
 public:
  CollectionTable();
  ~CollectionTable() override;
  CollectionTable(const CollectionTable&) = delete;
  CollectionTable& operator=(const CollectionTable&) = delete;

  /// Returns the list or map of the current key if it is large, and null otherwise. This table then has no entries of that key.
  LargeCollection* large() const { return large_; }

  struct ChainSize {
    std::size_t entries = 0;
    std::size_t bytes = 0;  // an estimate
  };
  virtual ChainSize size_at(std::uint32_t slot) const = 0;
  /// Erases the entries of a row that has some, and sends them as chunks.
  virtual void take_entries(std::uint32_t slot, const ChunkSink& sink) = 0;

 protected:
  void note_loaded(const StateChunk& chunk);
  void before_freeze();

 private:
  friend LargeCollections;

  LargeCollection* large_ = nullptr;
  std::unique_ptr<LargeCollections> large_keys_;  // null if the keys of the map have no positions
};

}  // namespace weir
