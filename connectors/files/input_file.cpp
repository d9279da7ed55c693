#include <weir/connectors/input_file.hpp>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <string_view>

#include <fcntl.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <weir/base/file_failure.hpp>
#include <weir/base/result.hpp>

namespace weir {

// Non-blocking, so that a pipe without a writer is refused below and not waited for.
InputFile::InputFile(std::string path) : path_(std::move(path)), descriptor_(::open(path_.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK)) {
  if (!descriptor_.valid()) throw_file_failure("read", path_, errno);
  const mode_t mode = status().st_mode;
  if (S_ISDIR(mode)) throw_file_failure("read", path_, EISDIR);
  if (!S_ISREG(mode)) {
    throw PermanentFailure(
        "cannot read " + path_ +
        ": it is not a regular file, so it cannot be read again after a failure; copy it to a file, or pipe it to the path -");
  }
  ::posix_fadvise(descriptor_.get(), 0, 0, POSIX_FADV_SEQUENTIAL);
}

InputFile::InputFile(std::string path, int descriptor) : path_(std::move(path)), descriptor_(descriptor) {
  if (!descriptor_.valid()) throw_file_failure("read", path_, errno);
}

std::size_t InputFile::read(std::uint64_t offset, std::span<char> block) const {
  std::size_t filled = 0;
  while (filled < block.size()) {
    const ssize_t got = ::pread(descriptor_.get(), block.data() + filled, block.size() - filled, static_cast<off_t>(offset + filled));
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) throw_file_failure("read", path_, errno);
    if (got == 0) break;
    filled += static_cast<std::size_t>(got);
  }
  return filled;
}

std::uint64_t InputFile::behind_zeros(std::uint64_t offset) const {
  std::array<char, 16 << 10> block;
  while (true) {
    const off_t data = ::lseek(descriptor_.get(), static_cast<off_t>(offset), SEEK_DATA);  // a hole need not be read
    if (data >= 0) offset = static_cast<std::uint64_t>(data);
    const std::string_view bytes(block.data(), read(offset, block));
    const std::size_t zeros = std::min(bytes.find_first_not_of('\0'), bytes.size());
    offset += zeros;
    if (zeros < block.size()) return offset;
  }
}

std::unique_ptr<InputFile> InputFile::duplicate() const {
  return std::unique_ptr<InputFile>(new InputFile(path_, ::fcntl(descriptor_.get(), F_DUPFD_CLOEXEC, 0)));
}

bool InputFile::has_name(const std::string& name) const {
  const struct stat own = status();
  struct stat named{};
  return ::stat(name.c_str(), &named) == 0 && named.st_dev == own.st_dev && named.st_ino == own.st_ino;
}

bool InputFile::has_copy_of(std::uint64_t end) const {
  constexpr std::uint64_t kComparedBytes = 4096;  // more than a row or two
  std::string ours(std::min(kComparedBytes, end), '\0');
  std::string theirs = ours;
  try {
    return InputFile(path_).read(end - theirs.size(), theirs) == read(end - ours.size(), ours) && ours == theirs;
  } catch (const Failure&) {
    return false;
  }
}

bool is_network_file_system(std::uint32_t type) {
  // NFS, FUSE, CIFS, SMB 2, Ceph, 9P and Lustre
  constexpr std::array<std::uint32_t, 7> kRemote = {0x6969, 0x65735546, 0xff534d42, 0xfe534d42, 0x00c36400, 0x01021997, 0x0bd00bd0};
  return std::ranges::find(kRemote, type) != kRemote.end();
}

bool InputFile::is_local() const {
  struct statfs system{};
  return ::fstatfs(descriptor_.get(), &system) == 0 && !is_network_file_system(static_cast<std::uint32_t>(system.f_type));
}

/// Linux grants a read lease only while nobody has the file open for writing. It is given back at once.
InputFile::Writer InputFile::writer() const {
  if (!is_local()) return Writer::Unknown;
  // A writer that comes in between is told by a signal: SIGIO would end the process, SIGURG is ignored.
  if (::fcntl(descriptor_.get(), F_SETSIG, SIGURG) != 0) return Writer::Unknown;
  if (::fcntl(descriptor_.get(), F_SETLEASE, F_RDLCK) != 0) return errno == EAGAIN ? Writer::Present : Writer::Unknown;
  ::fcntl(descriptor_.get(), F_SETLEASE, F_UNLCK);
  return Writer::None;
}

struct stat InputFile::status() const {
  struct stat info{};
  if (::fstat(descriptor_.get(), &info) != 0) throw_file_failure("read", path_, errno);
  return info;
}

}  // namespace weir
