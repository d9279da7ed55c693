#include <weir/state/sorted_run.hpp>

#include <algorithm>

#include <weir/state/change_bytes.hpp>

namespace weir::lsm {
namespace {

/// The first file that has this key or a greater one.
auto file_from(const SortedRun& run, std::string_view key) {
  return std::ranges::partition_point(run.files, [key](const auto& file) { return file->last_key() < key; });
}

/// Most scans read a few keys and some read all, so the cursor starts with one block and doubles its read size.
class RunCursor final : public ChangeCursor {
 public:
  RunCursor(const SortedRun& run, std::string_view first)
      : first_(std::max<std::string_view>(first, run.floor)), file_(file_from(run, first_)), end_(run.files.end()) {
    if (file_ != end_) block_ = (*file_)->block_of(first_);
  }

  std::optional<ChangeEntry> next() override {
    while (!changes_.empty() || take_block()) {
      const ChangeEntry entry = take_change(changes_);
      has_begun_ = has_begun_ || entry.key >= first_;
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
  std::size_t read_bytes_ = 0;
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
  return file == files.end() || key < (*file)->first_key() || key < floor ? nullptr : file->get();
}

void SortedRun::drop_below(const std::string& key) {
  floor = std::max(floor, key);
  files.erase(files.begin(), file_from(*this, floor));
}

void add_cursors(std::span<const SortedRun> runs, std::string_view first, std::vector<std::unique_ptr<ChangeCursor>>& cursors) {
  for (auto run = runs.rbegin(); run != runs.rend(); ++run) cursors.push_back(std::make_unique<RunCursor>(*run, first));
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
