// A directory that is locked while in use. The lock ends with the process, so other processes can detect abandoned directories.
#pragma once

#include <filesystem>
#include <string>

#include <fcntl.h>
#include <sys/file.h>

#include <weir/base/descriptor.hpp>

namespace weir::lsm {

class HeldDirectory {
 public:
  explicit HeldDirectory(std::filesystem::path path) : path_(std::move(path)), lock_(locked(path_, LOCK_SH)) {}

  /// False if the directory does not exist or is being deleted.
  bool is_held() const { return lock_.valid(); }
  const std::filesystem::path& path() const { return path_; }

  bool move_to(const std::filesystem::path& path) {
    std::error_code error;
    std::filesystem::rename(path_, path, error);
    if (!error) path_ = path;
    return !error;
  }

  /// Deletes the directory, unless it has another holder.
  void drop() {
    lock_.reset();
    drop_unless_held(path_);
  }

  /// Renames the directory first, so that nobody opens a partly deleted one.
  static void drop_unless_held(const std::filesystem::path& path) {
    const Descriptor lock = locked(path, LOCK_EX);
    if (!lock.valid()) return;
    std::error_code error;  // any remainder is deleted next time
    const std::filesystem::path gone = std::filesystem::path(path).replace_extension(kGone);
    std::filesystem::rename(path, gone, error);
    std::filesystem::remove_all(error ? path : gone, error);
  }

  static constexpr const char* kGone = ".gone";

 private:
  static Descriptor locked(const std::filesystem::path& path, int how) {
    Descriptor directory(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    if (directory.valid() && ::flock(directory.get(), how | LOCK_NB) != 0) directory.reset();
    return directory;
  }

  std::filesystem::path path_;
  Descriptor lock_;
};

}  // namespace weir::lsm
