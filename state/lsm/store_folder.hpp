// Manages the files of one store, and its copies, which are hard links to the files that it had at a checkpoint. The store's directory is
// deleted when the store closes, but the copies remain.
//
//   DIR/<id>.live/<id>.rows     a file of a store that is open
//   DIR/<id>.copy/              created atomically: links to such files, and a MANIFEST that groups them into runs
//
// Borrows the directory. Thread-safe; functions throw Failure.
#pragma once

#include <atomic>
#include <filesystem>
#include <map>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <weir/state/held_directory.hpp>
#include <weir/state/key_value_store.hpp>
#include <weir/state/scratch_directory.hpp>
#include <weir/state/sorted_file_format.hpp>

namespace weir::lsm {

std::uint64_t random_id();

class StoreFolder {
 public:
  explicit StoreFolder(ScratchDirectory& directory);
  ~StoreFolder() { close(); }
  StoreFolder(const StoreFolder&) = delete;
  StoreFolder& operator=(const StoreFolder&) = delete;

  ScratchDirectory& directory() const { return directory_; }
  std::filesystem::path path_of(FileId file) const;
  void remove(FileId file, std::uint64_t bytes) noexcept;
  void close();

  /// Links the copy's files into this folder, and returns its manifest. Returns nothing if the copy is missing or corrupt.
  std::optional<std::string> take_files_of(CopyId copy);
  /// A failure is not reported here; the copy is then missing at recovery.
  void make_copy(CopyId copy, std::span<const FileId> files, std::string_view manifest);
  /// Returns the copies that this folder made or took files from.
  std::vector<CopyId> copies() const;
  void drop_copies(std::span<const CopyId> unwanted);
  /// Returns an upper bound: the size of the files that were removed since the oldest copy was made.
  std::uint64_t bytes_only_in_copies() const;

  /// Copies share the store's files, so after corruption these two functions delete them, and the next attempt reads the checkpoint.
  [[noreturn]] void fail(int code);
  [[noreturn]] void fail_damaged(FileId file, const char* part);

 private:
  struct Copy {
    HeldDirectory directory;
    std::uint64_t removed_before = 0;  // removed_bytes_ when the copy was made
  };

  void give_up_copies();

  ScratchDirectory& directory_;
  HeldDirectory live_;
  mutable std::mutex mutex_;
  std::map<CopyId, Copy> copies_;
  std::atomic<std::uint64_t> removed_bytes_ = 0;
  bool is_damaged_ = false;
};

}  // namespace weir::lsm
