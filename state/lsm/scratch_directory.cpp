#include <weir/state/scratch_directory.hpp>

#include <algorithm>
#include <cerrno>
#include <vector>

#include <sys/statvfs.h>

#include <weir/base/error_details.hpp>
#include <weir/base/whole_transfer.hpp>
#include <weir/state/held_directory.hpp>

namespace weir::lsm {
namespace {

bool has_numeric_stem(const std::filesystem::path& path) {
  return path.stem().string().find_first_not_of("0123456789") == std::string::npos;
}

/// A store has sorted files, a manifest, and numbered folders of unfinished copies.
bool holds_only_store_files(const std::filesystem::path& directory) {
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator entry(directory, error), end; !error && entry != end; entry.increment(error)) {
    const std::filesystem::path& path = entry->path();
    if (path.filename() == "MANIFEST") continue;
    if (!has_numeric_stem(path) || (path.extension() != ".rows" && !entry->is_directory(error))) return false;
  }
  return !error;
}

}  // namespace

ScratchDirectory::ScratchDirectory(std::filesystem::path path) : path_(std::move(path)) {
  std::error_code error;
  std::filesystem::create_directories(path_, error);
  if (!error && ::access(path_.c_str(), W_OK) != 0) error.assign(errno, std::generic_category());
  if (error)
    throw Failure("cannot store state on disk in " + path_.string() + ": " + error.message(), system_error_details(error.value(), path_));
}

void ScratchDirectory::drop_abandoned_stores() const {
  drop_abandoned(kLive);
  drop_abandoned(HeldDirectory::kGone);
}

void ScratchDirectory::drop_abandoned_copies() const { drop_abandoned(kCopy); }

/// Deletes only entries with the name and the contents of a store, because the directory may also hold the user's files.
void ScratchDirectory::drop_abandoned(const char* kind) const {
  const std::lock_guard lock(dropping_);
  std::error_code error;
  std::vector<std::filesystem::path> found;
  for (std::filesystem::directory_iterator entry(path_, error), end; !error && entry != end; entry.increment(error)) {
    const std::filesystem::path& path = entry->path();
    if (has_numeric_stem(path) && path.extension() == kind && holds_only_store_files(path)) found.push_back(path);
  }
  for (const std::filesystem::path& path : found) HeldDirectory::drop_unless_held(path);
}

void ScratchDirectory::measure_free_space() {
  constexpr std::uint64_t kLargestReserveBytes = 1 << 30;  // or a tenth of a small disk
  struct statvfs disk{};
  const bool is_known = ::statvfs(path_.c_str(), &disk) == 0 && disk.f_blocks > 0;
  const std::uint64_t free = is_known ? disk.f_bavail * disk.f_frsize : UINT64_MAX;
  const auto reserve = std::min<std::uint64_t>(kLargestReserveBytes, disk.f_blocks * disk.f_frsize / 10);
  reserve_bytes_ = reserve;
  spare_bytes_ = free - std::min(free, reserve);
}

std::uint64_t ScratchDirectory::spare_bytes() {
  constexpr std::chrono::milliseconds kMeasureInterval{20};
  const auto now = std::chrono::steady_clock::now();
  if (now - measured_at_.load() < kMeasureInterval) return spare_bytes_;
  measured_at_ = now;
  measure_free_space();
  if (spare_bytes_ == 0) drop_abandoned_copies();
  return spare_bytes_;
}

void ScratchDirectory::write(const Descriptor& file, std::string_view bytes, std::uint64_t offset) {
  spare_bytes();
  if (write_whole(file, bytes, offset)) return;
  if (errno == ENOSPC || errno == EDQUOT) {
    drop_abandoned_stores();
    drop_abandoned_copies();
  }
  if (!write_whole(file, bytes, offset)) fail(errno);
}

std::string ScratchDirectory::why_full() {
  if (spare_bytes() > 0) return {};
  return "the disk of " + path_.string() + " is full; the job resumes once " + std::to_string((reserve_bytes_ >> 20) + 1) + " MiB are free";
}

void ScratchDirectory::fail(int code) const {
  const std::string why = code == ENODATA ? "a file is truncated" : std::generic_category().message(code);
  const std::string message = "state on disk in " + path_.string() + " has failed: " + why;
  if (code == EMFILE) throw Failure(message + "; each table on disk of each task keeps dozens of files open, so raise 'ulimit -n'");
  if (code == ENOENT) throw Failure(message + "; was something deleted there while the job ran?");
  if (code != ENOSPC && code != EDQUOT) throw Failure(message, system_error_details(code, path_));
  throw NoSpace(message + "; free some space, or give the job a larger disk", system_error_details(code, path_));
}

}  // namespace weir::lsm
