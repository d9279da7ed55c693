// Writes sorted changes as the files of a run that lies above older ones, and leaves out what those make needless. An erasure of a key that
// none of them has is dropped, so short-lived rows never reach the oldest run. Merges that have grown as large as what they go into become a
// Put, so a key's changes take at most a few times its value.
//
// Borrows all. One thread; functions throw Failure.
#pragma once

#include <memory>
#include <span>
#include <string>

#include <weir/state/run_reader.hpp>

namespace weir::lsm {

inline constexpr std::uint64_t kLargestFileBytes = 64 << 20;  // a tenth of a second's work

class RunWriter {
 public:
  RunWriter(StoreFolder& folder, std::span<const SortedRun> older, ColdStore::SortedChanges changes)
      : folder_(folder), older_(older), changes_(std::move(changes)) {}

  /// Writes a file of about so many bytes. Null when no change was left.
  std::shared_ptr<const SortedFile> write_file(std::uint64_t bytes);
  /// Whether it has seen the end. Otherwise it has taken the changes up to the last key of its last file.
  bool is_done() const { return is_done_; }

 private:
  std::optional<Changed> settled(const Changed& changed);
  std::uint64_t older_bytes(const KeyRead& read) const;

  StoreFolder& folder_;
  std::span<const SortedRun> older_;
  ColdStore::SortedChanges changes_;
  RunReader reader_;
  std::string value_;
  bool is_done_ = false;
};

}  // namespace weir::lsm
