#include <weir/state/store_copy.hpp>

#include <weir/state/list_state.hpp>

namespace weir {

WEIR_RECORD(StoreCopy, table, form, id);

StateChunk chunk_of(const StoreCopy& copy) {
  StateChunk chunk{kStoreCopies, ChunkKind::Union, to_text(Codec<StoreCopy>::schema()), Columns(Codec<StoreCopy>::columns)};
  Codec<StoreCopy>::write(chunk.block, 0, copy);
  chunk.block.rows = 1;
  return chunk;
}

std::vector<StoreCopy> copies_in(const StateChunk& chunk) {
  ListState<StoreCopy> copies(kStoreCopies, ChunkKind::Union, 0, 1);
  copies.restore(chunk);
  return std::move(copies.items);
}

}  // namespace weir
