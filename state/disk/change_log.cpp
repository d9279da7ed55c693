#include <weir/state/change_log.hpp>

namespace weir {

void ChangeLog::add(const StateChunk& chunk) {
  if (parts_.empty() || parts_.back().checkpoint != 0) parts_.push_back({disk_.open_log()});
  Part& part = parts_.back();
  part.blocks->append(pack(chunk.block).or_throw());
  part.kinds.push_back(chunk.kind);
  part.bytes += chunk.block.size_bytes();
}

void ChangeLog::cut(std::uint64_t checkpoint) {
  if (!parts_.empty() && parts_.back().checkpoint == 0) parts_.back().checkpoint = checkpoint;
  part_ = block_ = 0;
}

std::optional<StateChunk> ChangeLog::next() {
  if (part_ == parts_.size() || parts_[part_].checkpoint == 0) return std::nullopt;
  Part& part = parts_[part_];
  StateChunk chunk = codec_.empty_chunk(part.kinds[block_]);
  chunk.block = unpack(part.blocks->read(block_)).or_throw();
  if (++block_ == part.kinds.size()) {
    ++part_;
    block_ = 0;
  }
  return chunk;
}

void ChangeLog::drop_until(std::uint64_t checkpoint) {
  while (!parts_.empty() && parts_.front().checkpoint != 0 && parts_.front().checkpoint <= checkpoint) parts_.pop_front();
}

void ChangeLog::clear() { parts_.clear(); }

std::uint64_t ChangeLog::bytes() const {
  std::uint64_t bytes = 0;
  for (const Part& part : parts_) bytes += part.bytes;
  return bytes;
}

}  // namespace weir
