#include <weir/state/store_lock.hpp>

#include <array>
#include <cerrno>
#include <cstring>
#include <string>

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <weir/base/error_details.hpp>

namespace weir {
namespace {

std::string path_of(const std::filesystem::path& directory) {
  return (directory / "lock").string();
}

/// Process ids count anew in each container: the kernel's name of the space in which this one's counts.
std::string process_space() {
  std::error_code unknown;
  return std::filesystem::read_symlink("/proc/self/ns/pid", unknown).string();
}

/// What a lock file tells of this process: "PID SPACE". Older ones have the id alone.
std::string this_process() { return std::to_string(getpid()) + ' ' + process_space(); }

/// What the lock file tells of the writer; empty when it does not.
std::string holder(int descriptor) {
  std::array<char, 64> content{};
  const ssize_t size = pread(descriptor, content.data(), content.size() - 1, 0);
  std::string told(content.data(), size > 0 ? static_cast<std::size_t>(size) : 0);
  told.resize(std::min(told.find('\n'), told.size()));
  return told;
}

Error in_use(const std::filesystem::path& directory, int descriptor, const std::string& otherwise) {
  const std::string told = holder(descriptor);
  const std::string pid = told.substr(0, told.find(' '));
  std::string by = "another process";
  if (told == this_process()) by = "this process";
  else if (!pid.empty()) by = "process " + pid + (told == pid || told.ends_with(' ' + process_space()) ? "" : " in another container");
  return {directory.string() + " is in use by " + by + ": stop it first, or " + otherwise};
}

Error cannot_lock(const std::filesystem::path& directory, int error) {
  return {"cannot lock " + path_of(directory) + ": " + std::strerror(error), system_error_details(error, path_of(directory))};
}

Result<void> take_lock(const std::filesystem::path& directory, int descriptor, int operation, const std::string& otherwise) {
  while (flock(descriptor, operation | LOCK_NB) != 0) {
    if (errno != EINTR) return errno == EWOULDBLOCK ? in_use(directory, descriptor, otherwise) : cannot_lock(directory, errno);
  }
  return {};
}

}  // namespace

Result<std::unique_ptr<StoreLock>> StoreLock::exclusive(const std::filesystem::path& directory, const std::string& otherwise) {
  const int descriptor = open(path_of(directory).c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644);
  if (descriptor < 0) return cannot_lock(directory, errno);
  std::unique_ptr<StoreLock> held(new StoreLock(descriptor));
  if (auto locked = take_lock(directory, descriptor, LOCK_EX, otherwise); !locked.ok()) return locked.error();
  // A file that names no process is the user's. It serves as a lock without being overwritten.
  if (const std::string before = holder(descriptor); before.find_first_not_of("0123456789 pid:[]") != std::string::npos) return held;
  const std::string told = this_process() + '\n';
  // The lock holds without it too, so a full disk does not matter here.
  if (ftruncate(descriptor, 0) == 0 && pwrite(descriptor, told.data(), told.size(), 0) < 0) return held;
  return held;
}

Result<std::unique_ptr<StoreLock>> StoreLock::shared(const std::filesystem::path& directory) {
  const int descriptor = open(path_of(directory).c_str(), O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) {
    if (errno == ENOENT) return std::unique_ptr<StoreLock>();
    return cannot_lock(directory, errno);
  }
  std::unique_ptr<StoreLock> held(new StoreLock(descriptor));
  if (auto locked = take_lock(directory, descriptor, LOCK_SH, "use another state directory"); !locked.ok()) return locked.error();
  return held;
}

}  // namespace weir
