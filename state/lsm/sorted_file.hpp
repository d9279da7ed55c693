// A sorted file that is open for reading. Its filter and fences are mapped, so they take the page cache and none of the process's memory, and
// a key costs one read of one block. The store's link to the file goes with this object.
//
// Borrows the folder. Any thread; functions throw Failure.
#pragma once

#include <memory>
#include <span>
#include <string>

#include <weir/base/descriptor.hpp>
#include <weir/state/filter_line.hpp>
#include <weir/state/sorted_file_format.hpp>
#include <weir/state/store_folder.hpp>

namespace weir::lsm {

class SortedFile {
 public:
  SortedFile(StoreFolder& folder, FileId id);
  ~SortedFile();
  SortedFile(const SortedFile&) = delete;
  SortedFile& operator=(const SortedFile&) = delete;

  FileId id() const { return id_; }
  const ChangeCounts& counts() const { return trailer_.counts; }
  const std::string& first_key() const { return first_key_; }
  const std::string& last_key() const { return last_key_; }

  [[gnu::always_inline]] void prefetch_filter(std::uint64_t hash) const {
    __builtin_prefetch(lines_ + FilterLine::line_of(hash, trailer_.lines));
  }
  bool may_have(std::uint64_t hash) const;

  std::size_t blocks() const { return trailer_.blocks; }
  /// The one that would have the key.
  std::size_t block_of(std::string_view key) const;
  /// Of the blocks from `first` up to but not including `end`.
  std::size_t bytes_of(std::size_t first, std::size_t end) const;

  /// Reads a block if the page cache has it, and otherwise has the disk begin to read it. `bytes` has its size.
  bool read_or_ask_for(std::size_t block, std::span<char> bytes) const;
  /// Reads from this block on. `ahead` is what open_for_long_reading() gave, or not valid.
  void read(std::size_t block, std::span<char> bytes, const Descriptor& ahead = Descriptor()) const;
  /// The system reads ahead for it.
  Descriptor open_for_long_reading() const;
  /// Takes a block from the front of what was read, checks it, and returns its changes.
  std::string_view take_block(std::size_t block, std::string_view& bytes) const;

 private:
  struct Unmap {
    std::size_t bytes;
    void operator()(void* memory) const;
  };

  void read_trailer();
  void map_index();
  Fence fence(std::size_t number) const;
  [[noreturn]] void fail_damaged(const char* part) const;

  StoreFolder& folder_;
  FileId id_;
  Descriptor file_;
  FileTrailer trailer_;
  std::unique_ptr<void, Unmap> mapping_{nullptr, Unmap{0}};
  const FilterLine* lines_ = nullptr;
  const char* fences_ = nullptr;
  std::string first_key_;
  std::string last_key_;
};

}  // namespace weir::lsm
