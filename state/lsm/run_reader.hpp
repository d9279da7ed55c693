// Reads many keys from runs. A disk gives several times as much when it is asked for many blocks at once. So the reader asks for a block of
// each key before it waits for the first, and needs no threads for that. It keeps its buffers between calls.
//
// One thread; read() throws Failure.
#pragma once

#include <span>
#include <vector>

#include <weir/state/key_read.hpp>
#include <weir/state/sorted_run.hpp>

namespace weir::lsm {

class RunReader {
 public:
  /// Finishes the reads that are not done.
  void read(std::span<const SortedRun> runs, std::span<KeyRead> reads);

 private:
  struct Search {
    KeyRead* read = nullptr;
    std::size_t runs_left = 0;
    const SortedFile* file = nullptr;  // this and the next: where it looks now
    std::size_t block = 0;
  };

  void find_files(std::span<const SortedRun> runs);
  void read_blocks();
  std::span<char> room_for(const Search& search);
  void look_into_room(const Search& search);
  void look_into_changes(const Search& search) const;

  std::vector<Search> searches_;
  std::vector<Search*> probed_;
  std::vector<Search*> asked_for_;
  std::vector<char> room_;
  std::string_view changes_;  // of the block that was read last
};

}  // namespace weir::lsm
