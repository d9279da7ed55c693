// Writes a sorted file. Nothing is synced: after a power loss, the file's length or checksums reveal the damage, and the store is rebuilt.
// The destructor deletes an unfinished file.
//
// Borrows the folder. Single-threaded; functions throw Failure.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include <weir/state/change_cursor.hpp>
#include <weir/state/sorted_file.hpp>

namespace weir::lsm {

class SortedFileWriter {
 public:
  explicit SortedFileWriter(StoreFolder& folder);
  ~SortedFileWriter();
  SortedFileWriter(const SortedFileWriter&) = delete;
  SortedFileWriter& operator=(const SortedFileWriter&) = delete;

  /// Keys must be added in ascending order.
  void add(const ChangeEntry& entry);
  /// True if the file has reached this size, or the maximum number of keys.
  bool has_reached(std::uint64_t bytes) const;
  /// Requires at least one change.
  std::shared_ptr<const SortedFile> finish();

 private:
  std::uint64_t offset() const { return written_bytes_ + unwritten_.size(); }
  void add_fence(std::string_view key);
  void add_index();
  void write();

  StoreFolder& folder_;
  FileId id_;
  Descriptor file_;  // valid until finish()
  std::uint64_t written_bytes_ = 0;
  std::string unwritten_;  // always includes the whole last block
  FileTrailer trailer_;
  std::vector<std::uint64_t> hashes_;
  std::vector<std::pair<std::uint64_t, std::string>> fences_;
  std::string last_key_;
};

}  // namespace weir::lsm
