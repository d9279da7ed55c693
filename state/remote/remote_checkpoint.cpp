#include <weir/state/remote_checkpoint.hpp>

#include <weir/state/remote_index.hpp>

namespace weir {

PackedChunks RemoteCheckpoint::chunks_for(const Manifest& piece) const {
  PackedChunks named;
  for (const ChunkId& id : chunks_of({&piece, 1})) {
    const auto found = chunks.find(id);
    if (found == chunks.end())
      throw Failure("chunk " + to_text(id) + " of checkpoint " + std::to_string(manifest.checkpoint) + " is not uploaded");
    named.insert(named.end(), *found);
  }
  return named;
}

std::optional<RemoteCheckpoint> read_newest_checkpoint(RemoteFolder& folder) {
  const std::optional<IndexOutline> outline = read_newest_outline(folder);
  return outline ? expand_index(folder, *outline).checkpoint : std::nullopt;
}

}  // namespace weir
