// Writes sorted changes as the files of a new run, and simplifies them against the older runs. A tombstone is dropped if no older run has
// its key, so short-lived rows never reach the oldest run. Merge operands that have grown as large as their base value become a Put, so the
// changes of a key take at most a few times the size of its value.
//
// Borrows the folder and the older runs. Single-threaded; functions throw Failure.
#pragma once

#include <memory>
#include <span>
#include <string>

#include <weir/state/run_reader.hpp>

namespace weir::lsm {

inline constexpr std::uint64_t kLargestFileBytes = 64 << 20;  // takes about a tenth of a second to write

class RunWriter {
 public:
  RunWriter(StoreFolder& folder, std::span<const SortedRun> older, KeyValueStore::SortedChanges changes)
      : folder_(folder), older_(older), changes_(std::move(changes)) {}

  /// Writes a file of about `bytes` bytes. Returns null if no changes were left.
  std::shared_ptr<const SortedFile> write_file(std::uint64_t bytes);
  /// True if the input is exhausted. Otherwise the input has been consumed up to the last key of the last file.
  bool is_done() const { return is_done_; }

 private:
  std::optional<ChangeEntry> simplified(const ChangeEntry& entry);
  std::uint64_t older_bytes(const KeyRead& read) const;

  StoreFolder& folder_;
  std::span<const SortedRun> older_;
  KeyValueStore::SortedChanges changes_;
  RunReader reader_;
  std::string value_;
  bool is_done_ = false;
};

}  // namespace weir::lsm
