#include <weir/rows/entry_chunks.hpp>

#include <algorithm>
#include <utility>

namespace weir::rows {
namespace {

/// Reserves an eighth more, since the last entry of a chunk exceeds its limit.
void make_room_as_in(const ByteBuffer& full, ByteBuffer& empty) {
  const std::size_t bytes = std::min(full.size(), EntryChunks::kChunkBytes);
  empty.extend(bytes + bytes / 8);
  empty.clear();
}

}  // namespace

EntryChunks::EntryChunks(std::string table, std::string schema, std::size_t columns)
    : table_(std::move(table)), schema_(std::move(schema)), open_(columns) {}

void EntryChunks::close() {
  closed_.push_back(std::exchange(open_, Columns(open_.columns.size())));
  open_bytes_ = 0;
}

void EntryChunks::begin_next() {
  close();
  for (std::size_t i = 0; i < open_.columns.size(); ++i) {
    make_room_as_in(closed_.back().columns[i].data, open_.columns[i].data);
    make_room_as_in(closed_.back().columns[i].ends, open_.columns[i].ends);
  }
}

void EntryChunks::send_full(const ChunkSink& sink) {
  for (Columns& block : std::exchange(closed_, {})) sink({table_, ChunkKind::Entries, schema_, std::move(block)});
}

void EntryChunks::send_all(const ChunkSink& sink) {
  if (open_.rows > 0) close();
  send_full(sink);
  clear();
}

void EntryChunks::clear() {
  close();
  closed_.clear();
}

}  // namespace weir::rows
