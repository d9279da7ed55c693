// Looks up a batch of keys in sorted runs. Disks are several times faster with many outstanding requests, so the reader prefetches a block
// for every key before it waits for the first. It needs no extra threads, and reuses its buffers between calls.
//
// Single-threaded; read() throws Failure.
#pragma once

#include <span>
#include <vector>

#include <weir/state/key_read.hpp>
#include <weir/state/sorted_run.hpp>

namespace weir::lsm {

class RunReader {
 public:
  /// Completes the reads that are not done yet.
  void read(std::span<const SortedRun> runs, std::span<KeyRead> reads);

 private:
  struct Search {
    KeyRead* read = nullptr;
    std::size_t runs_left = 0;
    const SortedFile* file = nullptr;  // with block, the current search position
    std::size_t block = 0;
  };

  void find_files(std::span<const SortedRun> runs);
  void read_blocks();
  std::span<char> buffer_for(const Search& search);
  void search_buffer(const Search& search);
  void search_changes(const Search& search) const;

  std::vector<Search> searches_;
  std::vector<Search*> probed_;
  std::vector<Search*> prefetched_;
  std::vector<char> buffer_;
  std::string_view changes_;  // the contents of the block that was read last
};

}  // namespace weir::lsm
