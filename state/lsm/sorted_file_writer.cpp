#include <weir/state/sorted_file_writer.hpp>

#include <algorithm>
#include <cerrno>

#include <fcntl.h>

#include <weir/state/change_bytes.hpp>

namespace weir::lsm {
namespace {

constexpr std::size_t kLeastBlockBytes = 1 << 10;    // a lookup copies, verifies and searches a whole block
constexpr std::size_t kBlockBytesPerFenceByte = 18;  // long keys get larger blocks, which keep the fences below 6% of the file
constexpr std::size_t kWrittenAtOnce = 256 << 10;    // bytes; fits the processor's cache
constexpr std::size_t kMostKeysInFile = 512 << 10;   // their hashes and filter take 5 MiB

template <class Value>
void append_as_in_memory(std::string& bytes, const Value& value) {
  bytes.append(reinterpret_cast<const char*>(&value), sizeof value);
}

}  // namespace

SortedFileWriter::SortedFileWriter(StoreFolder& folder)
    : folder_(folder), id_(random_id()), file_(::open(folder.path_of(id_).c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600)) {
  if (!file_.valid()) folder_.fail(errno);
}

SortedFileWriter::~SortedFileWriter() {
  if (file_.valid()) folder_.remove(id_, 0);
}

void SortedFileWriter::add(const ChangeEntry& entry) {
  const std::uint64_t block_bytes = std::max<std::uint64_t>(kLeastBlockBytes, kBlockBytesPerFenceByte * trailer_.fence_bytes);
  if (fences_.empty() || offset() - fences_.back().first >= block_bytes || stored_bytes_of(entry) >= block_bytes) add_fence(entry.key);
  append_change(unwritten_, entry);
  hashes_.push_back(hash_bytes(entry.key));
  const std::string_view prefix = entry.key.substr(0, kFilteredPrefixBytes);
  if (prefix.size() < entry.key.size() && !last_key_.starts_with(prefix)) hashes_.push_back(hash_bytes(prefix));
  last_key_ = entry.key;
  ++trailer_.counts.changes;
  if (entry.change == Change::Erase) ++trailer_.counts.erasures;
  if (entry.change == Change::Merge) ++trailer_.counts.merges;
}

bool SortedFileWriter::has_reached(std::uint64_t bytes) const { return offset() >= bytes || hashes_.size() >= kMostKeysInFile; }

/// Ends the current block, and starts the next one.
void SortedFileWriter::add_fence(std::string_view key) {
  if (!fences_.empty()) {
    const Fence before{fences_.back().first, fences_.back().second};
    const std::string_view block = std::string_view(unwritten_).substr(before.offset - written_bytes_);
    append_as_in_memory(unwritten_, checksum_between(id_, before, {0, key}, block));
    if (unwritten_.size() >= kWrittenAtOnce) write();
  }
  fences_.emplace_back(offset(), key);
  trailer_.fence_bytes = std::max<std::uint64_t>(trailer_.fence_bytes, Fence::kBytesBeforeKey + key.size());
}

void SortedFileWriter::add_index() {
  unwritten_.append(sizeof(FilterLine) - offset() % sizeof(FilterLine), '\0');
  trailer_.filter_offset = offset();
  std::vector<FilterLine> lines(hashes_.size() / FilterLine::kKeys + 1);
  for (const std::uint64_t hash : hashes_) lines[FilterLine::line_of(hash, lines.size())].add(hash);
  for (FilterLine& line : lines) {
    line.seal(id_ + trailer_.lines++);
    append_as_in_memory(unwritten_, line);
  }
  for (const auto& [block_offset, key] : fences_) {
    append_as_in_memory(unwritten_, block_offset);
    unwritten_ += static_cast<char>(key.size());
    unwritten_ += key;
    unwritten_.append(trailer_.fence_bytes - Fence::kBytesBeforeKey - key.size(), '\0');
  }
  trailer_.blocks = fences_.size() - 1;
  trailer_.ends_checksum = checksum_between(id_, {0, fences_.front().second}, {0, last_key_}, {});
}

std::shared_ptr<const SortedFile> SortedFileWriter::finish() {
  add_fence(last_key_);
  add_index();
  trailer_.counts.bytes = offset() + sizeof trailer_;
  trailer_.checksum = trailer_.checksum_in(id_);
  append_as_in_memory(unwritten_, trailer_);
  write();
  auto file = std::make_shared<const SortedFile>(folder_, id_);
  file_.reset();
  return file;
}

void SortedFileWriter::write() {
  folder_.directory().write(file_, unwritten_, written_bytes_);
  written_bytes_ += unwritten_.size();
  unwritten_.clear();
}

}  // namespace weir::lsm
