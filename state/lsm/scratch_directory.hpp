// The directory that holds a process's stores, and the free space on its disk. Other processes may share the directory, and killed
// processes leave their stores and copies in it. Thread-safe.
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

/// Thrown when the disk is full. The operation can be retried.
class NoSpace : public Failure {
 public:
  using Failure::Failure;
};

class ScratchDirectory {
 public:
  /// Creates the directory if necessary. Throws Failure.
  explicit ScratchDirectory(std::filesystem::path path);

  const std::filesystem::path& path() const { return path_; }
  /// These two functions delete the stores or copies that no process has locked.
  void drop_abandoned_stores() const;
  void drop_abandoned_copies() const;

  /// Writes to a file in this directory. Throws Failure.
  void write(const Descriptor& file, std::string_view bytes, std::uint64_t offset);
  /// Returns the recently measured free space, less a reserve for flushes and compactions. At 0 the disk counts as full, and abandoned
  /// copies are deleted, because a store that is being rebuilt may need their space.
  std::uint64_t spare_bytes();
  std::string why_full();
  /// Throws the Failure for an errno value.
  [[noreturn]] void fail(int code) const;

 private:
  void measure_free_space();
  void drop_abandoned(const char* kind) const;

  std::filesystem::path path_;
  mutable std::mutex dropping_;  // a thread that needs the space waits until the deletion is complete
  std::atomic<std::chrono::steady_clock::time_point> measured_at_;
  std::atomic<std::uint64_t> reserve_bytes_ = 0;
  std::atomic<std::uint64_t> spare_bytes_ = UINT64_MAX;
};

}  // namespace weir::lsm
