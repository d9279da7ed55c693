#include <weir/state/object_body.hpp>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include <weir/base/crc32c.hpp>
#include <weir/base/whole_transfer.hpp>

namespace weir {

void ObjectBody::append(std::string_view bytes, const std::optional<FileRange>& origin) {
  constexpr std::size_t kSmallestRangeBytes = 32 << 10;  // fewer are cheaper to copy than to send with a system call of their own
  constexpr std::size_t kJoinedBytes = 256 << 10;        // limits the copies and the spare capacity of a growing string
  if (bytes.empty()) return;
  if (origin && bytes.size() >= kSmallestRangeBytes) pieces_.push_back({.start = size_, .range = *origin});
  else if (pieces_.empty() || pieces_.back().range.file || pieces_.back().bytes.size() + bytes.size() > kJoinedBytes)
    pieces_.push_back({size_, std::string(bytes)});
  else pieces_.back().bytes += bytes;
  bytes_in_files_ += pieces_.back().range.bytes;
  size_ += bytes.size();
  crc32c_ = extend_crc32c(crc32c_, bytes);
}

ObjectBody::Segment ObjectBody::segment_at(std::uint64_t offset) const {
  const Piece& piece = *std::prev(std::ranges::upper_bound(pieces_, offset, {}, &Piece::start));
  const std::uint64_t skipped = offset - piece.start;
  if (!piece.range.file) return {.bytes = std::string_view(piece.bytes).substr(skipped)};
  return {.range = {piece.range.file, piece.range.offset + skipped, piece.range.bytes - skipped}};
}

Result<std::size_t> ObjectBody::read(std::uint64_t offset, std::span<char> buffer) const {
  if (offset >= size_) return std::size_t{0};
  const auto [bytes, range] = segment_at(offset);
  if (!range.file) return bytes.copy(buffer.data(), buffer.size());
  buffer = buffer.first(std::min<std::size_t>(buffer.size(), range.bytes));
  if (read_whole(*range.file, buffer, range.offset)) return buffer.size();
  return Error{std::string("cannot read the local file of an upload: ") + std::strerror(errno)};
}

std::string ObjectBody::read_all() const {
  std::string bytes(size_, '\0');
  for (std::size_t offset = 0; offset < size_;) offset += read(offset, std::span(bytes).subspan(offset)).or_throw();
  return bytes;
}

}  // namespace weir
