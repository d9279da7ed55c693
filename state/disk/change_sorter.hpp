// An external merge sort for a store's changes, which also combines all changes of a key into one. Changes that do not fit in memory are
// spilled as sorted runs, and the runs are merged in one pass.
//
//   run    := block+                         in a temporary log that the merge deletes
//   block  := change+                        see change_bytes.hpp
//
// Borrows the disk. Single-threaded; functions throw Failure.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include <weir/state/key_value_store.hpp>

namespace weir {

class ChangeSorter {
 public:
  explicit ChangeSorter(StoreFactory& disk);

  void add(const KeyValueStore::ChangeEntry& entry);
  /// Writes the buffered changes to disk as a sorted run, which frees held_bytes().
  void set_aside();
  std::size_t held_bytes() const { return added_.capacity() + sort_keys_.capacity() * sizeof(SortKey); }
  /// Returns the size of all changes added since the last merge.
  std::uint64_t bytes() const { return bytes_; }
  /// True if more changes would take too much disk space, or too much memory during the merge.
  bool is_full() const;

  /// When the target store is empty, every resulting change is a Put.
  enum class Into : std::uint8_t { EmptyStore, AnyStore };
  /// Returns all changes in key order, and empties the sorter.
  KeyValueStore::SortedChanges merge(Into into);

 private:
  class Merge;
  struct SortKey {
    std::uint64_t head = 0;  // the key's prefix, which decides most comparisons
    std::size_t at = 0;      // offset in added_
  };

  /// Sorts the buffered changes, and calls take(block) for each block of the resulting run.
  void sort(const std::function<void(std::string_view)>& take);

  StoreFactory& disk_;
  std::size_t longest_run_bytes_;
  std::string added_;
  std::vector<SortKey> sort_keys_;
  std::unique_ptr<BlockLog> log_;
  std::vector<std::size_t> run_ends_;  // block numbers
  std::size_t merge_bytes_ = 0;        // the sum of each run's largest block
  std::uint64_t bytes_ = 0;
};

}  // namespace weir
