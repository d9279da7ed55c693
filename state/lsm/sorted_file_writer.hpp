// Writes a sorted file. Nothing is synced: after a power loss the file's length or checksums say what is missing, and the store is rebuilt.
// A file that is not finished goes with its writer.
//
// Borrows the folder. One thread; functions throw Failure.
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

  /// Its key is greater than those before.
  void add(const Changed& changed);
  /// Whether it has so many bytes, or as many keys as a writer should remember.
  bool has_reached(std::uint64_t bytes) const;
  /// After at least one change.
  std::shared_ptr<const SortedFile> finish();

 private:
  std::uint64_t offset() const { return written_bytes_ + unwritten_.size(); }
  void add_fence(std::string_view key);
  void add_index();
  void write();

  StoreFolder& folder_;
  FileId id_;
  Descriptor file_;  // until it is finished
  std::uint64_t written_bytes_ = 0;
  std::string unwritten_;  // has all of the last block
  FileTrailer trailer_;
  std::vector<std::uint64_t> hashes_;
  std::vector<std::pair<std::uint64_t, std::string>> fences_;
  std::string last_key_;
};

}  // namespace weir::lsm
