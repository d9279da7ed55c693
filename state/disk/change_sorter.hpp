// Sorts more changes of a store than fit into memory, and makes one of all those of a key: an external merge sort. What memory cannot keep
// is sorted and set aside as a run, and the runs are merged in one pass.
//
//   run    := block+                         in a log that goes with the merge
//   block  := change+                        see change_bytes.hpp
//
// Borrows the disk. One thread; functions throw Failure.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include <weir/state/cold_store.hpp>

namespace weir {

class ChangeSorter {
 public:
  explicit ChangeSorter(ColdDisk& disk);

  void add(const ColdStore::Changed& changed);
  /// Frees held_bytes().
  void set_aside();
  std::size_t held_bytes() const { return added_.capacity() + places_.capacity() * sizeof(Place); }
  /// Of all changes since the last merge.
  std::uint64_t bytes() const { return bytes_; }
  /// Whether more would take too much of the disk, or of memory while it is merged.
  bool is_full() const;

  /// Into an empty store every change is a Put.
  enum class Into : std::uint8_t { EmptyStore, AnyStore };
  /// Hands all changes over, and forgets them.
  ColdStore::SortedChanges merge(Into into);

 private:
  class Merge;
  struct Place {
    std::uint64_t head = 0;  // the first bytes of the key, which mostly decide
    std::size_t at = 0;      // in added_
  };

  /// Calls take(block) for the blocks of the run of what is in memory.
  void sort(const std::function<void(std::string_view)>& take);

  ColdDisk& disk_;
  std::size_t longest_run_bytes_;
  std::string added_;
  std::vector<Place> places_;
  std::unique_ptr<ColdLog> log_;
  std::vector<std::size_t> run_ends_;  // numbers of blocks
  std::size_t merge_bytes_ = 0;        // of the largest block of each run
  std::uint64_t bytes_ = 0;
};

}  // namespace weir
