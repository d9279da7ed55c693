#include <weir/state/sorted_run.hpp>

#include <algorithm>

#include <weir/state/change_bytes.hpp>

namespace weir::lsm {
namespace {

/// The first file that has this key or a greater one.
auto file_from(const SortedRun& run, std::string_view key) {
  return std::ranges::partition_point(run.files, [key](const auto& file) { return is_key_before(file->last_key(), key); });
}

/// Returns the filter's hash of the prefix that all keys in the range have, if they have one.
std::optional<std::uint64_t> prefix_hash_of(const KeyRange& range) {
  const std::string_view prefix = range.first.substr(0, kFilteredPrefixBytes);
  if (prefix.size() < kFilteredPrefixBytes || !range.end || !range.end->starts_with(prefix)) return std::nullopt;
  return hash_bytes(prefix);
}

/// Most scans read a few keys and some read all, so the cursor doubles its read size. It reads at least one block.
class RunCursor final : public ChangeCursor {
 public:
  RunCursor(const SortedRun& run, std::string_view first, std::size_t read_bytes)
      : first_(std::max<std::string_view>(first, run.floor)),
        file_(file_from(run, first_)),
        end_(run.files.end()),
        read_bytes_(read_bytes) {
    if (file_ != end_) block_ = (*file_)->block_of(first_);
  }

  std::optional<ChangeEntry> next() override {
    while (!changes_.empty() || take_block()) {
      const ChangeEntry entry = take_change(changes_);
      has_begun_ = has_begun_ || !is_key_before(entry.key, first_);
      if (has_begun_) return entry;
    }
    return std::nullopt;
  }

 private:
  static constexpr std::size_t kLongestReadBytes = 64 << 10;  // a compaction has dozens of cursors

  bool take_block() {
    if (file_ != end_ && block_ == (*file_)->blocks()) {
      ++file_;
      block_ = 0;
      ahead_.reset();
    }
    if (file_ == end_) return false;
    if (blocks_.empty()) read(**file_);
    changes_ = (*file_)->take_block(block_++, blocks_);
    return true;
  }

  void read(const SortedFile& file) {
    std::size_t end = block_ + 1;
    while (end < file.blocks() && file.bytes_of(block_, end + 1) <= read_bytes_) ++end;
    if (read_bytes_ == kLongestReadBytes && !ahead_.valid()) ahead_ = file.open_for_long_reading();
    const std::size_t bytes = file.bytes_of(block_, end);
    if (bytes > buffer_.size() || buffer_.size() > kLongestReadBytes) buffer_ = std::vector<char>(std::max(bytes, read_bytes_));
    file.read(block_, std::span(buffer_).first(bytes), ahead_);
    blocks_ = {buffer_.data(), bytes};
    read_bytes_ = std::min(kLongestReadBytes, 2 * std::max(bytes, read_bytes_));
  }

  std::string first_;
  bool has_begun_ = false;
  decltype(SortedRun::files)::const_iterator file_;
  decltype(SortedRun::files)::const_iterator end_;
  std::size_t block_ = 0;  // the next one
  std::size_t read_bytes_;
  Descriptor ahead_;
  std::vector<char> buffer_;
  std::string_view blocks_;   // the unread part of the buffer
  std::string_view changes_;  // the unread part of the current block
};

}  // namespace

ChangeCounts SortedRun::counts() const {
  ChangeCounts counts;
  for (const auto& file : files) counts += file->counts();
  return counts;
}

const SortedFile* SortedRun::file_of(std::string_view key) const {
  const auto file = file_from(*this, key);
  return file == files.end() || is_key_before(key, (*file)->first_key()) || is_key_before(key, floor) ? nullptr : file->get();
}

void SortedRun::drop_below(const std::string& key) {
  floor = std::max(floor, key);
  files.erase(files.begin(), file_from(*this, floor));
}

void add_cursors(std::span<const SortedRun> runs, const KeyRange& range, std::vector<std::unique_ptr<ChangeCursor>>& cursors) {
  constexpr std::size_t kFirstReadBytes = 3 << 10;  // copying them costs about as much as another system call
  const std::optional<std::uint64_t> prefix = prefix_hash_of(range);
  for (auto run = runs.rbegin(); run != runs.rend(); ++run) {
    // If this file lacks the prefix, its last key is beyond the range, and so are the later files.
    const auto file = file_from(*run, range.first);
    if (file == run->files.end() || (prefix && !(*file)->may_have(*prefix))) continue;
    cursors.push_back(std::make_unique<RunCursor>(*run, range.first, prefix ? 0 : kFirstReadBytes));
  }
}

void make_copy(StoreFolder& folder, CopyId copy, const Runs& runs) {
  std::string manifest;
  std::vector<FileId> files;
  for (const SortedRun& run : runs) {
    if (run.files.empty()) continue;
    append_length(manifest, run.floor.size());
    manifest += run.floor;
    append_length(manifest, run.files.size());
    for (const auto& file : run.files) append_big_endian(manifest, files.emplace_back(file->id()));
  }
  folder.make_copy(copy, files, manifest);
}

Runs open_runs(StoreFolder& folder, std::string_view manifest) {
  Runs runs;
  while (!manifest.empty()) {
    SortedRun& run = runs.emplace_back();
    run.floor = take_bytes(manifest, take_length(manifest));
    for (std::size_t count = take_length(manifest); count > 0; --count) {
      std::string_view id = take_bytes(manifest, sizeof(FileId));
      run.files.push_back(std::make_shared<const SortedFile>(folder, take_big_endian<FileId>(id)));
    }
  }
  return runs;
}

}  // namespace weir::lsm
