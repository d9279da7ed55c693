#include <weir/state/newest_index.hpp>

#include <algorithm>

#include <weir/state/chunk_locations.hpp>
#include <weir/state/remote_index.hpp>

namespace weir {

std::optional<RemoteCheckpoint> read_newest_head(RemoteFolder& folder) {
  const std::optional<IndexOutline> outline = read_newest_outline(folder);
  return outline ? std::optional(outline->head) : std::nullopt;
}

std::optional<RemoteCheckpoint> read_head_and_check_packs(RemoteFolder& folder) {
  const std::optional<IndexOutline> outline = read_newest_outline(folder);
  if (!outline) return std::nullopt;
  const std::vector<std::string> names = folder.list("data/");
  const std::unordered_set<std::string_view> packs(names.begin(), names.end());
  read_chunk_locations(folder, *outline, [&](const ChunkId&, const PackedChunks& chunks) {
    for (const auto& [id, range] : chunks) {
      if (!packs.contains(range.pack)) throw Failure("the object " + range.pack + " is missing");
    }
  });
  return outline->head;
}

struct NewestChunks::Cache {
  explicit Cache(RemoteFolder& folder) {
    const std::optional<IndexOutline> outline = read_newest_outline(folder);
    if (!outline) return;
    read_chunk_locations(folder, *outline, [&](const ChunkId&, const PackedChunks& chunks) {
      for (const auto& [id, range] : chunks) locations.add(id, packs.locate(range));
    });
  }

  PackTable packs;
  ChunkLocations locations;
};

NewestChunks::NewestChunks() = default;
NewestChunks::~NewestChunks() = default;

void NewestChunks::download(RemoteFolder& folder, std::span<const ChunkId> chunks, const std::function<void(std::vector<Chunk>)>& take) {
  if (cache_ && std::ranges::any_of(chunks, [&](const ChunkId& id) { return cache_->locations.find(id) == nullptr; })) clear();
  std::unique_ptr<Cache> cache = cache_ ? std::move(cache_) : std::make_unique<Cache>(folder);
  PackedChunks wanted;
  for (const ChunkId& id : chunks) {
    if (const PackLocation* location = cache->locations.find(id)) wanted.emplace(id, location->range());
  }
  download_chunks(folder, wanted, take);
  cache_ = std::move(cache);
}

void NewestChunks::clear() { cache_.reset(); }

}  // namespace weir
