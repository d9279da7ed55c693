// The directory that a process's stores lie in, and how full its disk is. Other processes may use it too, and killed ones leave their stores
// and copies there. Any thread.
#pragma once

#include <atomic>
#include <chrono>
#include <filesystem>
#include <mutex>
#include <string>

#include <weir/base/descriptor.hpp>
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
  /// Makes it if need be. Throws Failure.
  explicit ScratchDirectory(std::filesystem::path path);

  const std::filesystem::path& path() const { return path_; }
  /// These two delete what no process holds.
  void drop_abandoned_stores() const;
  void drop_abandoned_copies() const;

  /// To a file that lies here. Throws Failure.
  void write(const Descriptor& file, std::string_view bytes, std::uint64_t offset);
  /// What is free beyond a reserve for flushes and compactions, as of a moment ago. The disk counts as full when that is 0. Abandoned copies
  /// go then, since a store that is rebuilt may need their space.
  std::uint64_t spare_bytes();
  std::string why_full();
  /// For a value of errno.
  [[noreturn]] void fail(int code) const;

 private:
  void look();
  void drop_abandoned(const char* kind) const;

  std::filesystem::path path_;
  mutable std::mutex dropping_;  // whoever needs the space waits until it is free
  std::atomic<std::chrono::steady_clock::time_point> looked_at_;
  std::atomic<std::uint64_t> reserve_bytes_ = 0;
  std::atomic<std::uint64_t> spare_bytes_ = UINT64_MAX;
};

}  // namespace weir::lsm
