// A piece of a checkpoint is a chunk in a store, and a part in messages.
#pragma once

#include <algorithm>
#include <vector>

#include <weir/base/bytes.hpp>
#include <weir/state/checkpoint_store.hpp>
#include <weir/wire/part_messages.hpp>

namespace weir {

inline wire::PartName name_of_part(const ChunkId& id) { return {id.checkpoint, id.operator_index, id.task, id.sequence}; }

/// Of a PartName or PartBytes.
template <class Part>
ChunkId id_of_part(const Part& part) {
  return {part.checkpoint, part.node, part.index, part.sequence};
}

inline std::vector<wire::PartName> names_of_parts(const std::vector<ChunkId>& chunks) {
  std::vector<wire::PartName> names(chunks.size());
  std::ranges::transform(chunks, names.begin(), name_of_part);
  return names;
}

inline wire::PartBytes part_of_chunk(const Chunk& chunk) {
  return {chunk.id.checkpoint, chunk.id.operator_index, chunk.id.task, chunk.id.sequence, std::string(as_text(chunk.bytes))};
}

inline std::vector<Chunk> chunks_of_parts(const std::vector<wire::PartBytes>& parts) {
  std::vector<Chunk> chunks;
  for (const wire::PartBytes& part : parts) {
    const auto bytes = as_span(part.bytes);
    chunks.push_back({{part.checkpoint, part.node, part.index, part.sequence}, {bytes.begin(), bytes.end()}});
  }
  return chunks;
}

}  // namespace weir
