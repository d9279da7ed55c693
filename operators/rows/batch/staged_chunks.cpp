#include <weir/rows/staged_chunks.hpp>

#include <utility>

#include <weir/rows/spill_policy.hpp>
#include <weir/rows/vector_codec.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kChunkIdColumns = 2;

Cursors cursors_of_chunk(const RowChunkFormat& format, const StateChunk& chunk) {
  auto bound = bind(format.schema(), parse_schema(chunk.schema).or_throw());
  if (!bound) throw Failure("state '" + format.table + "' cannot be restored: " + bound.error().message);
  return {chunk.block, std::move(bound).or_throw()};
}

}  // namespace

Schema RowChunkFormat::schema() const {
  const Schema number{Kind::UInt32, {}, {}};
  Schema row{Kind::Tuple, {}, {}};
  for (const Field& field : fields) row.fields.emplace_back("", schema_of(field.type));
  return {Kind::Tuple, {}, {{"", number}, {"", number}, {"", row}}};
}

StateChunk RowChunkFormat::encode(std::uint64_t id, const Vectors& columns, std::size_t size) const {
  const Schema stored = schema();
  Columns block(column_count(stored));
  block.rows = static_cast<std::uint32_t>(size);
  for (std::size_t row = 0; row < size; ++row) {
    block.columns[0].data.append(static_cast<std::uint32_t>(id >> 32U));
    block.columns[1].data.append(static_cast<std::uint32_t>(id));
  }
  write_vectors(columns, fields, block, kChunkIdColumns);
  return {table, ChunkKind::Entries, to_text(stored), std::move(block)};
}

std::uint64_t RowChunkFormat::id_of(const StateChunk& chunk) const {
  Cursors in = cursors_of_chunk(*this, chunk);
  const std::uint64_t task = in.next<std::uint32_t>(0, Kind::UInt32);
  return task << 32U | in.next<std::uint32_t>(1, Kind::UInt32);
}

Vectors RowChunkFormat::decode(const StateChunk& chunk) const {
  Cursors in = cursors_of_chunk(*this, chunk);
  return read_vectors(fields, chunk.block.rows, in, kChunkIdColumns);
}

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
