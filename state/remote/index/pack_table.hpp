// The packs of a folder. A terabyte has some hundred thousand, so garbage is found by counting references instead of by a search: a pack
// becomes unreferenced when its last PackPtr is destroyed. The table must outlive these pointers. One thread at a time.
#pragma once

#include <set>
#include <unordered_map>

#include <weir/state/chunk_packs.hpp>

namespace weir {

struct StoredPack {
  std::string name;
  std::uint64_t bytes = 0;
  std::uint64_t live_bytes = 0;  // of its chunks in ChunkLocations
  bool is_reusable = true;       // false for good once it is sparse or lost; no new index may name it

  /// Packs thus take at most twice the space of their live chunks, and compaction uploads fewer bytes than it frees.
  bool is_sparse_with(std::uint64_t live) const { return 2 * live < bytes; }
};

/// Owned by the locations of chunks, and by the index pages that name the pack or are stored in it.
using PackPtr = std::shared_ptr<StoredPack>;

/// A PackRange without its own copy of the pack's name.
struct PackLocation {
  PackPtr pack = {};  // null: not uploaded
  std::uint64_t offset = 0;
  std::uint64_t bytes = 0;
  std::uint64_t checksum = 0;

  bool is_reusable() const { return pack && pack->is_reusable; }
  PackRange range() const {
    return {.pack = pack->name, .pack_bytes = pack->bytes, .offset = offset, .bytes = bytes, .checksum = checksum};
  }
};

class PackTable {
 public:
  PackTable() = default;
  PackTable(const PackTable&) = delete;
  PackTable& operator=(const PackTable&) = delete;

  PackLocation locate(const PackRange& range);
  /// Takes the names of all packs that exist. Referenced packs that are missing stop being reusable; returns these.
  std::set<PackPtr> on_listed(const std::vector<std::string>& names);
  /// The caller erases the packs that it has deleted.
  std::set<std::string>& unreferenced() { return unreferenced_; }

 private:
  PackPtr pack_of(const PackRange& range);

  std::unordered_map<std::string_view, std::weak_ptr<StoredPack>> referenced_;  // the keys point into the packs
  std::set<std::string> unreferenced_;
  std::weak_ptr<StoredPack> last_;  // consecutive chunks usually share a pack
};

}  // namespace weir
