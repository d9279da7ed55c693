#include <weir/state/chunk_locations.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/hash.hpp>

namespace weir {
namespace {

constexpr std::uint32_t kLocationBlockChunks = 64;  // enough to make the overhead of the hash table negligible

ChunkId location_block_of(ChunkId id) {
  id.sequence -= id.sequence % kLocationBlockChunks;
  return id;
}

}  // namespace

std::size_t ChunkLocations::Hash::operator()(const ChunkId& id) const {
  return hash_join(hash_join(hash_integer(id.checkpoint), id.operator_index), std::uint64_t{id.task} << 32 | id.sequence);
}

const PackLocation* ChunkLocations::find(const ChunkId& id) const {
  const auto block = blocks_.find(location_block_of(id));
  if (block == blocks_.end()) return nullptr;
  const auto found = std::ranges::lower_bound(block->second, id.sequence, {}, &Entry::sequence);
  return found != block->second.end() && found->sequence == id.sequence && found->location.is_reusable() ? &found->location : nullptr;
}

void ChunkLocations::add(const ChunkId& id, PackLocation location) {
  Entry& added = entry(id);
  if (!added.location.is_reusable()) relocate(added, std::move(location));
  if (added.references == 0) unreferenced_blocks_.insert(location_block_of(id));
}

void ChunkLocations::release(const ChunkId& id) {
  if (--entry(id).references == 0) unreferenced_blocks_.insert(location_block_of(id));
}

void ChunkLocations::reset(const Filter& keeps) {
  for (auto& [block, entries] : blocks_) {
    unreferenced_blocks_.insert(block);
    for (Entry& one : entries) {
      one.references = 0;
      if (one.location.pack && !keeps({block.checkpoint, block.operator_index, block.task, one.sequence}, one.location)) relocate(one, {});
    }
  }
}

void ChunkLocations::forget_unreferenced() {
  for (const ChunkId& block : std::exchange(unreferenced_blocks_, {})) {
    std::vector<Entry>& entries = blocks_.at(block);
    for (Entry& one : entries) {
      if (one.references == 0) relocate(one, {});
    }
    std::erase_if(entries, [](const Entry& one) { return one.references == 0; });
    entries.shrink_to_fit();
    if (entries.empty()) blocks_.erase(block);
  }
}

void ChunkLocations::retire_sparse_packs() {
  for (const std::weak_ptr<StoredPack>& changed : std::exchange(changed_packs_, {})) {
    if (const PackPtr pack = changed.lock(); pack && pack->is_sparse_with(pack->live_bytes)) pack->is_reusable = false;
  }
}

ChunkLocations::Entry& ChunkLocations::entry(const ChunkId& id) {
  std::vector<Entry>& entries = blocks_[location_block_of(id)];
  const auto found = std::ranges::lower_bound(entries, id.sequence, {}, &Entry::sequence);
  return found != entries.end() && found->sequence == id.sequence ? *found : *entries.insert(found, Entry{id.sequence});
}

void ChunkLocations::relocate(Entry& entry, PackLocation location) {
  if (entry.location.pack) {
    entry.location.pack->live_bytes -= entry.location.bytes;
    note_change(entry.location.pack);
  }
  if (location.pack) {
    location.pack->live_bytes += location.bytes;
    note_change(location.pack);
  }
  entry.location = std::move(location);
}

void ChunkLocations::note_change(const PackPtr& pack) {
  if (changed_packs_.empty() || changed_packs_.back().lock() != pack) changed_packs_.emplace_back(pack);
}

}  // namespace weir
