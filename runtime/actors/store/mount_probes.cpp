#include <weir/actors/mount_probes.hpp>

#include <cerrno>
#include <filesystem>
#include <thread>

#include <sys/statvfs.h>
#include <unistd.h>

namespace weir {
namespace {

int access_error(const std::filesystem::path& path, int mode) { return ::access(path.c_str(), mode) == 0 ? 0 : errno; }

/// A file that the job failed to create will never exist, so its nearest existing ancestor is examined instead.
bool reproduces_error(const wire::ProbeMount& request) {
  const std::filesystem::path path = std::filesystem::path(".") / request.path;
  const int error = request.error_number;
  if (error == ENOENT) return access_error(path.parent_path(), F_OK) == ENOENT;
  std::filesystem::path existing = path;
  while (existing.has_relative_path() && access_error(existing, F_OK) == ENOENT) existing = existing.parent_path();
  struct statvfs space{};
  if (::statvfs(existing.c_str(), &space) != 0) return true;
  if (error == ENOSPC) return (space.f_blocks > 0 && space.f_bavail == 0) || (space.f_files > 0 && space.f_favail == 0);
  return access_error(existing, error == EROFS || existing != path ? W_OK : R_OK) == error;
}

}  // namespace

bool MountProbes::still_fails(JobId job, const wire::ProbeMount& request) {
  std::future<bool>& previous = probes_[job];
  if (previous.valid() && previous.wait_for(Duration(0)) != std::future_status::ready) return true;
  const bool fails = previous.valid() && previous.get();
  std::packaged_task<bool()> probe([request] { return reproduces_error(request); });
  previous = probe.get_future();
  std::thread(std::move(probe)).detach();
  return fails;
}

}  // namespace weir
