#include <weir/state/disk_space.hpp>

#include <algorithm>

#include <sys/statvfs.h>

namespace weir::lsm {

void DiskSpace::look() {
  constexpr std::chrono::milliseconds kBetweenLooks{20};
  constexpr std::uint64_t kLargestReserveBytes = 1 << 30;  // of a small disk a tenth
  const auto now = std::chrono::steady_clock::now();
  if (now - looked_at_.load() < kBetweenLooks) return;
  looked_at_ = now;
  struct statvfs disk{};
  const bool is_known = ::statvfs(directory_.c_str(), &disk) == 0;
  free_bytes_ = is_known ? disk.f_bavail * disk.f_frsize : UINT64_MAX;
  reserve_bytes_ = std::min<std::uint64_t>(kLargestReserveBytes, disk.f_blocks * disk.f_frsize / 10);
}

std::string DiskSpace::why_full() {
  look();
  if (free_bytes_ >= reserve_bytes_) return {};
  return "the disk of " + directory_.string() + " is full; it goes on once " + std::to_string((reserve_bytes_ >> 20) + 1) + " MiB are free";
}

bool DiskSpace::is_tight() {
  look();
  return free_bytes_ < 2 * reserve_bytes_;
}

}  // namespace weir::lsm
