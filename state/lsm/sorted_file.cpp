#include <weir/state/sorted_file.hpp>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/uio.h>

#include <weir/base/mapped_bytes.hpp>
#include <weir/base/whole_transfer.hpp>
#include <weir/state/change_bytes.hpp>

namespace weir::lsm {

SortedFile::SortedFile(StoreFolder& folder, FileId id) : folder_(folder), id_(id), file_(open_for_long_reading()) {
  if (!file_.valid()) folder_.fail(errno);
  ::posix_fadvise(file_.get(), 0, 0, POSIX_FADV_RANDOM);
  read_trailer();
  map_index();
  first_key_ = fence(0).key;
  last_key_ = fence(blocks()).key;
  if (checksum_between(id_, {0, first_key_}, {0, last_key_}, {}) != trailer_.ends_checksum) fail_damaged("index");
}

SortedFile::~SortedFile() { folder_.remove(id_, counts().bytes); }

void SortedFile::Unmap::operator()(void* memory) const { ::munmap(memory, bytes); }

void SortedFile::read_trailer() {
  const auto bytes = static_cast<std::uint64_t>(std::max<off_t>(0, ::lseek(file_.get(), 0, SEEK_END)));
  if (bytes < sizeof trailer_) fail_damaged("end");
  const std::span<char> trailer(reinterpret_cast<char*>(&trailer_), sizeof trailer_);
  if (!read_whole(file_, trailer, bytes - sizeof trailer_)) folder_.fail(errno);
  if (trailer_.checksum != trailer_.checksum_in(id_) || trailer_.counts.bytes != bytes) fail_damaged("end");
}

void SortedFile::map_index() {
  const std::uint64_t before = trailer_.filter_offset % static_cast<std::uint64_t>(::getpagesize());
  const std::uint64_t from = trailer_.filter_offset - before;
  const std::size_t bytes = trailer_.counts.bytes - from;
  void* const memory = ::mmap(nullptr, bytes, PROT_READ, MAP_SHARED, file_.get(), static_cast<off_t>(from));
  if (memory == MAP_FAILED) folder_.fail(errno);
  mapping_ = {memory, Unmap{bytes}};
  if (!load_mapped_bytes(memory, bytes)) folder_.fail(EIO);
  lines_ = reinterpret_cast<const FilterLine*>(static_cast<const char*>(memory) + before);
  fences_ = reinterpret_cast<const char*>(lines_ + trailer_.lines);
}

Fence SortedFile::fence(std::size_t number) const {
  const char* const bytes = fences_ + number * trailer_.fence_bytes;
  Fence fence;
  std::memcpy(&fence.offset, bytes, sizeof fence.offset);
  const std::size_t length = static_cast<unsigned char>(bytes[sizeof fence.offset]);
  fence.key = {bytes + Fence::kBytesBeforeKey, std::min<std::size_t>(length, trailer_.fence_bytes - Fence::kBytesBeforeKey)};
  return fence;
}

bool SortedFile::may_have(std::uint64_t hash) const {
  const std::size_t line = FilterLine::line_of(hash, trailer_.lines);
  if (!lines_[line].is_intact(id_ + line)) fail_damaged("filter");
  return lines_[line].may_have(hash);
}

std::size_t SortedFile::block_of(std::string_view key) const {
  std::size_t first = 0;
  for (std::size_t end = blocks(); end - first > 1;) {
    const std::size_t middle = first + (end - first) / 2;
    __builtin_prefetch(fences_ + (first + middle) / 2 * trailer_.fence_bytes);
    __builtin_prefetch(fences_ + (middle + end) / 2 * trailer_.fence_bytes);
    (is_key_before(key, fence(middle).key) ? end : first) = middle;
  }
  return first;
}

std::size_t SortedFile::bytes_of(std::size_t first, std::size_t end) const {
  const std::uint64_t from = fence(first).offset;
  const std::uint64_t to = fence(end).offset;
  if (from >= to || to > trailer_.filter_offset) fail_damaged("index");
  return to - from;
}

bool SortedFile::read_or_ask_for(std::size_t block, std::span<char> bytes) const {
  const iovec into{bytes.data(), bytes.size()};
  const auto offset = static_cast<off_t>(fence(block).offset);
  if (::preadv2(file_.get(), &into, 1, offset, RWF_NOWAIT) == std::ssize(bytes)) return true;
  ::posix_fadvise(file_.get(), offset, std::ssize(bytes), POSIX_FADV_WILLNEED);  // RWF_NOWAIT does not always start the read
  return false;
}

void SortedFile::read(std::size_t block, std::span<char> bytes, const Descriptor& ahead) const {
  if (!read_whole(ahead.valid() ? ahead : file_, bytes, fence(block).offset)) folder_.fail(errno);
}

Descriptor SortedFile::open_for_long_reading() const { return Descriptor(::open(folder_.path_of(id_).c_str(), O_RDONLY | O_CLOEXEC)); }

std::string_view SortedFile::take_block(std::size_t block, std::string_view& bytes) const {
  std::uint64_t checksum = 0;
  const std::size_t size = bytes_of(block, block + 1);
  if (size <= sizeof checksum || size > bytes.size()) fail_damaged("index");
  const std::string_view changes = bytes.substr(0, size - sizeof checksum);
  std::memcpy(&checksum, bytes.data() + changes.size(), sizeof checksum);
  if (checksum != checksum_between(id_, fence(block), fence(block + 1), changes)) fail_damaged("rows");
  bytes.remove_prefix(size);
  return changes;
}

void SortedFile::fail_damaged(const char* part) const { folder_.fail_damaged(id_, part); }

}  // namespace weir::lsm
