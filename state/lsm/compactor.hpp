// Compacts a store's runs, a file at a time. After each file the store has it, and its inputs count only from the next key on and lose the
// files below that. So a compaction needs little space, a copy can be made in its middle, and short ones of newer runs go on beside it.
//
//   before     [ a a a a ] [ b b ]
//   meanwhile  [ n n     ] [ . . a a ] [ . b ]
//
// Borrows the folder and the versions, of whose runs it is the only one to remove any. One thread; step() throws Failure.
#pragma once

#include <chrono>
#include <vector>

#include <weir/state/compaction_plan.hpp>
#include <weir/state/tree_versions.hpp>

namespace weir::lsm {

class Compactor {
 public:
  Compactor(StoreFolder& folder, TreeVersions& versions, std::uint64_t least_file_bytes)
      : folder_(folder), versions_(versions), least_file_bytes_(least_file_bytes) {}

  /// Begins a compaction if one is due, and says whether any is under way.
  bool plan(std::chrono::steady_clock::time_point now);
  /// Writes one file. After NoSpace it may be called again.
  void step();

 private:
  struct Compaction {
    std::uint64_t output = 0;  // the id of its run, which the inputs follow
    std::size_t inputs = 0;
    std::uint64_t file_bytes = 0;
  };

  void begin(RunRange inputs, std::span<const ChangeCounts> counts);

  StoreFolder& folder_;
  TreeVersions& versions_;
  std::uint64_t least_file_bytes_;
  std::vector<Compaction> under_way_;  // those of older runs first
  std::size_t turn_ = 0;
  std::optional<std::chrono::steady_clock::time_point> rests_since_;
};

}  // namespace weir::lsm
