#include <weir/node/worker_children.hpp>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <set>

#include <fcntl.h>
#include <sys/stat.h>

#include <weir/base/result.hpp>

namespace weir {

void remove_temporary_directories(const std::string& tag) {
  namespace fs = std::filesystem;
  std::error_code ignored;
  for (const fs::path& parent : std::set<fs::path>{fs::temp_directory_path(ignored), "/tmp"}) {  // Java ignores TMPDIR
    for (fs::directory_iterator entry(parent, ignored), last; entry != last; entry.increment(ignored)) {
      const std::string name = entry->path().filename();
      const auto is_of = [&](const char* kind) { return name.starts_with(kind + tag); };
      if (!is_of("weir-python-") && !is_of("weir-project-") && !is_of("weir-java-")) continue;
      struct stat status{};
      if (::lstat(entry->path().c_str(), &status) == 0 && status.st_uid == ::geteuid()) fs::remove_all(entry->path(), ignored);
    }
  }
}

GroupKillPipe GroupKillPipe::open() {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) throw Failure(std::strerror(errno));
  return {Descriptor(ends[0]), Descriptor(ends[1])};
}

/// Both ends are armed, because either may be closed first when the daemon is dead.
void GroupKillPipe::arm() const {
  for (const int end : {read_end.get(), write_end.get()}) {
    ::fcntl(end, F_SETFD, FD_CLOEXEC);
    ::fcntl(end, F_SETSIG, SIGKILL);
    ::fcntl(end, F_SETOWN, -::getpid());
    ::fcntl(end, F_SETFL, O_ASYNC);
  }
}

void GroupKillPipe::disarm() const {
  for (const int end : {read_end.get(), write_end.get()}) ::fcntl(end, F_SETFL, 0);
}

}  // namespace weir
