#include <weir/state/overflow_changes.hpp>

#include <weir/base/hash.hpp>
#include <weir/state/overflow_rows.hpp>

namespace weir {

void OverflowChanges::add(std::string_view key, std::string_view value) {
  const auto is_same = [&](std::uint32_t slot) { return key_of(changes_[slot]) == key; };
  const auto append = [&] {
    changes_.emplace_back();
    return static_cast<std::uint32_t>(changes_.size() - 1);
  };
  const std::uint32_t slot = by_key_.find_or_add(hash_bytes(key), is_same, append).first;
  changes_[slot] = {bytes_.size(), key.size(), value.size()};
  bytes_.append(key).append(value);
}

bool OverflowChanges::is_full() const {
  constexpr std::size_t kFullBytes = 1 << 20;  // two chunks of the size that the checkpoint store writes fastest
  return bytes_.size() >= kFullBytes;
}

void OverflowChanges::send(const PageCodec& codec, const ChunkSink& sink) {
  StateChunk tombstones = codec.empty_chunk(ChunkKind::Tombstones);
  StateChunk entries = codec.empty_chunk(ChunkKind::Entries);
  for (const Change& change : changes_) {
    const std::string_view value = std::string_view(bytes_).substr(change.at + change.key_bytes, change.value_bytes);
    OverflowRows::append(value.empty() ? tombstones.block : entries.block, key_of(change), value);
  }
  bytes_.clear();
  changes_.clear();
  by_key_.clear();
  if (tombstones.block.rows > 0) sink(std::move(tombstones));
  if (entries.block.rows > 0) sink(std::move(entries));
}

}  // namespace weir
