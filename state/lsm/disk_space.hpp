// How full the disk of a directory is. It asks the system at most fifty times a second. Any thread.
#pragma once

#include <atomic>
#include <chrono>
#include <filesystem>
#include <string>

namespace weir::lsm {

class DiskSpace {
 public:
  explicit DiskSpace(std::filesystem::path directory) : directory_(std::move(directory)) {}

  /// Empty unless less than a reserve is free, which is for what is being flushed and compacted.
  std::string why_full();
  /// Whether less than twice the reserve is free.
  bool is_tight();

 private:
  void look();

  std::filesystem::path directory_;
  std::atomic<std::chrono::steady_clock::time_point> looked_at_;
  std::atomic<std::uint64_t> reserve_bytes_ = 0;
  std::atomic<std::uint64_t> free_bytes_ = UINT64_MAX;
};

}  // namespace weir::lsm
