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
  for (std::string missing;;) {  // a running writer deletes an index only after it has written a newer one
    const std::vector<std::string> names = list_numbered_objects(folder, "index/");
    if (names.empty()) return std::nullopt;
    if (const auto content = read_sealed_object(folder, names.back())) return decode_index(folder, *content).checkpoint;
    if (std::exchange(missing, names.back()) == names.back()) throw Failure("the object " + missing + " is listed but cannot be read");
  }
}

}  // namespace weir
