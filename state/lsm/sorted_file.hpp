// Reads a sorted file (an SSTable). The Bloom filter and the fence keys are memory-mapped, so they use the page cache instead of the heap,
// and a lookup reads one block. The destructor removes the store's link to the file.
//
// Borrows the folder. Thread-safe; functions throw Failure.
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
  /// Returns the only block that can contain the key.
  std::size_t block_of(std::string_view key) const;
  /// Returns the size of the blocks from `first` up to but not including `end`.
  std::size_t bytes_of(std::size_t first, std::size_t end) const;

  /// Reads a block and returns true if it is in the page cache; otherwise starts to prefetch it. `bytes` must have the block's size.
  bool read_or_ask_for(std::size_t block, std::span<char> bytes) const;
  /// Fills `bytes` starting at this block. `ahead` is optional, and comes from open_for_long_reading().
  void read(std::size_t block, std::span<char> bytes, const Descriptor& ahead = Descriptor()) const;
  /// Opens a descriptor with read-ahead enabled.
  Descriptor open_for_long_reading() const;
  /// Removes one block from the front of `bytes`, verifies its checksum, and returns its changes.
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
