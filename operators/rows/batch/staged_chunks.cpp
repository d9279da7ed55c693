#include <weir/rows/staged_chunks.hpp>

#include <utility>

#include <weir/rows/spill_policy.hpp>

namespace weir::rows {

void StagedChunks::add(std::uint64_t id, const StateChunk& chunk) {
  bytes_ += chunk.block.size_bytes();
  if (!file_ && !fits_in_memory(scope_, bytes_)) file_ = std::make_unique<SpillFile>();
  Staged staged{{chunk.table, chunk.kind, chunk.schema, Columns()}, {}};
  if (file_) staged.extent = file_->append(chunk.block);
  else staged.chunk.block = chunk.block.copy();
  chunks_.insert_or_assign(id, std::move(staged));
}

std::optional<StateChunk> StagedChunks::take(std::uint64_t id) {
  auto node = chunks_.extract(id);
  if (!node) return std::nullopt;
  auto& [chunk, extent] = node.mapped();
  if (extent) chunk.block = file_->read(*extent);
  return std::move(chunk);
}

}  // namespace weir::rows
