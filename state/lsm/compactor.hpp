// Compacts a store's runs one file at a time. Each output file is installed at once, and the input files that it replaces are deleted. A
// compaction therefore needs little extra space, and can be interleaved with copies and with short compactions of newer runs.
//
//   before     [ a a a a ] [ b b ]
//   meanwhile  [ n n     ] [ . . a a ] [ . b ]
//
// Borrows the folder and the versions; nothing else may remove runs. Single-threaded; step() throws Failure.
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

  /// Starts a compaction if one is needed. Returns true if any compaction is in progress.
  bool plan(std::chrono::steady_clock::time_point now);
  /// Writes one output file. It can be retried after NoSpace.
  void step();

 private:
  struct Compaction {
    std::uint64_t output = 0;  // the id of the output run, which precedes the inputs
    std::size_t inputs = 0;
    std::uint64_t file_bytes = 0;
  };

  void begin(RunRange inputs, std::span<const ChangeCounts> counts);

  StoreFolder& folder_;
  TreeVersions& versions_;
  std::uint64_t least_file_bytes_;
  std::vector<Compaction> in_progress_;  // compactions of older runs come first
  std::size_t turn_ = 0;
  std::optional<std::chrono::steady_clock::time_point> idle_since_;
};

}  // namespace weir::lsm
