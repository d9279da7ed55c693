#include <weir/operators/model_table.hpp>

#include <weir/base/hash.hpp>
#include <weir/state/chunk_writer.hpp>

namespace weir {
namespace {

constexpr std::size_t kModelPieceBytes = std::size_t{512} << 10;  // a chunk each

struct ModelPiece {
  std::uint64_t digest = 0;
  std::uint64_t size = 0;
  std::uint64_t offset = 0;
  std::string bytes;
};
WEIR_RECORD(ModelPiece, digest, size, offset, bytes);

}  // namespace

std::map<std::uint64_t, std::string> ModelTable::take_restored() {
  std::erase_if(restored_, [](const auto& model) { return hash_bytes(model.second) != model.first; });
  return std::exchange(restored_, {});
}

void ModelTable::freeze(SnapshotMode mode) {
  if (mode == SnapshotMode::Full) discard();
  for (const SharedModelPtr& model : held_) {
    if (stored_.insert(model->digest()).second) unwritten_.push_back(model);
  }
}

bool ModelTable::write_some(std::size_t /*budget*/, const ChunkSink& sink) {
  if (unwritten_.empty()) return true;
  const SharedModel& model = *unwritten_.back();
  ChunkWriter<ModelPiece> writer;
  writer.add({model.digest(), model.bytes().size(), offset_, model.bytes().substr(offset_, kModelPieceBytes)});
  if (!writer.ready()) writer.close();
  writer.send(kName, ChunkKind::Entries, sink);
  offset_ += kModelPieceBytes;
  if (offset_ < model.bytes().size()) return false;
  offset_ = 0;
  unwritten_.pop_back();
  return unwritten_.empty();
}

void ModelTable::discard() {
  stored_.clear();
  unwritten_.clear();
  offset_ = 0;
}

void ModelTable::restore(const StateChunk& chunk) {
  Cursors in(chunk.block, bind(Codec<ModelPiece>::schema(), parse_schema(chunk.schema).or_throw()).or_throw());
  for (std::uint32_t row = 0; row < chunk.block.rows; ++row) {
    ModelPiece piece;
    Codec<ModelPiece>::read(in, 0, piece);
    if (piece.size > kLargestModelBytes || piece.offset > piece.size || piece.bytes.size() > piece.size - piece.offset)
      throw Failure("the state of a model is corrupt: a chunk is out of bounds");
    std::string& bytes = restored_[piece.digest];
    bytes.resize(piece.size);
    bytes.replace(piece.offset, piece.bytes.size(), piece.bytes);
  }
}

std::size_t ModelTable::memory_bytes() const {
  std::size_t bytes = 0;
  for (const SharedModelPtr& model : held_) bytes += model->bytes().size();
  return bytes;
}

}  // namespace weir
