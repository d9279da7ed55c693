#include <weir/wire/stored_parts.hpp>

#include <string>

namespace weir::wire {

StoredParts to_stored_parts(const TaskStored& stored) {
  StoredParts parts;
  parts.mode = stored.full ? SnapshotMode::Full : SnapshotMode::Delta;
  for (const StoredPart& part : stored.parts) {
    PartReference reference;
    reference.chunk = {part.checkpoint, part.node, part.index, part.sequence};
    if (part.kind == kReplacedPart) {
      parts.replaced.emplace(reference.chunk, part.bytes);
      continue;
    }
    reference.table = part.table;
    reference.kind = static_cast<ChunkKind>(part.kind);
    if (reference.kind > ChunkKind::InFlight && !is_chain_mark(reference.kind))
      throw Failure("a part of kind " + std::to_string(part.kind));
    reference.schema = part.schema;
    reference.rows = part.rows;
    reference.bytes = part.bytes;
    reference.groups = {part.first_group, part.end_group};
    parts.parts[part.node].push_back(std::move(reference));
  }
  return parts;
}

std::vector<StoredPart> from_stored_parts(const StoredParts& stored) {
  std::vector<StoredPart> parts;
  for (const auto& [node, references] : stored.parts) {
    for (const PartReference& part : references) {
      parts.push_back({part.chunk.checkpoint, node, part.chunk.task, part.chunk.sequence, part.table, static_cast<std::uint8_t>(part.kind),
                       part.schema, part.rows, part.bytes, part.groups.first, part.groups.end});
    }
  }
  for (const auto& [chunk, bytes] : stored.replaced)
    parts.push_back({chunk.checkpoint, chunk.operator_index, chunk.task, chunk.sequence, "", kReplacedPart, "", 0, bytes, 0, 0});
  return parts;
}

}  // namespace weir::wire
