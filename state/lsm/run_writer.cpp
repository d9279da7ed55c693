#include <weir/state/run_writer.hpp>

#include <algorithm>

#include <weir/state/sorted_file_writer.hpp>

namespace weir::lsm {

std::shared_ptr<const SortedFile> RunWriter::write_file(std::uint64_t bytes) {
  std::optional<SortedFileWriter> file;
  while (!is_done_ && !(file && file->has_reached(bytes))) {
    std::optional<ChangeEntry> entry = changes_();
    is_done_ = !entry;
    if (entry && entry->change != Change::Put) entry = simplified(*entry);
    if (!entry) continue;
    if (!file) file.emplace(folder_);
    file->add(*entry);
  }
  return file ? file->finish() : nullptr;
}

std::optional<ChangeEntry> RunWriter::simplified(const ChangeEntry& entry) {
  KeyRead read(entry.key, value_);
  if (entry.change == Change::Erase) {
    const auto may_have_key = [&](const SortedRun& run) {
      const SortedFile* const file = run.file_of(entry.key);
      return file != nullptr && file->may_have(read.hash());
    };
    return std::ranges::any_of(older_, may_have_key) ? std::optional(ChangeEntry{Change::Erase, entry.key, {}}) : std::nullopt;
  }
  const std::uint64_t older = older_bytes(read);
  if (entry.value.size() < older) return entry;
  read.take_older(entry);
  reader_.read(older == 0 ? older_.first(0) : older_, {&read, 1});
  if (!value_.empty()) return ChangeEntry{Change::Put, entry.key, value_};
  return older == 0 ? std::nullopt : std::optional(ChangeEntry{Change::Erase, entry.key, {}});
}

/// Returns the size of the largest older block that may contain the key, or 0 if there is none.
std::uint64_t RunWriter::older_bytes(const KeyRead& read) const {
  std::uint64_t bytes = 0;
  for (const SortedRun& run : older_) {
    const SortedFile* const file = run.file_of(read.key());
    if (file == nullptr || !file->may_have(read.hash())) continue;
    const std::size_t block = file->block_of(read.key());
    bytes = std::max<std::uint64_t>(bytes, file->bytes_of(block, block + 1));
  }
  return bytes;
}

}  // namespace weir::lsm
