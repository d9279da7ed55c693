// The directory that a process's stores lie in, and how full its disk is. Other processes may use it too, and killed ones leave their stores
// and copies there. Any thread.
#pragma once

#include <atomic>
#include <chrono>
#include <filesystem>
#include <string>

#include <weir/base/result.hpp>

namespace weir::lsm {

inline constexpr const char* kLive = ".live";
inline constexpr const char* kCopy = ".copy";

/// The disk is full. What failed may be tried again.
class NoSpace : public Failure {
 public:
  using Failure::Failure;
};

class ScratchDirectory {
 public:
  /// Makes it if need be, and deletes the stores that no process holds. Throws Failure.
  explicit ScratchDirectory(std::filesystem::path path);

  const std::filesystem::path& path() const { return path_; }
  void drop_abandoned_copies() const;

  /// For whoever writes much. Abandoned copies go once the disk is full, since a store that is rebuilt may need their space. It asks the
  /// system at most fifty times a second.
  void make_room();
  /// What is free beyond a reserve for flushes and compactions. The disk counts as full when that is 0.
  std::uint64_t spare_bytes();
  std::string why_full();
  /// For a value of errno. Before NoSpace it makes room for the next try.
  [[noreturn]] void fail(int code) const;

 private:
  void look();
  void drop_abandoned(const char* kind) const;

  std::filesystem::path path_;
  std::atomic<std::chrono::steady_clock::time_point> looked_at_;
  std::atomic<std::uint64_t> reserve_bytes_ = 0;
  std::atomic<std::uint64_t> spare_bytes_ = UINT64_MAX;
};

}  // namespace weir::lsm
