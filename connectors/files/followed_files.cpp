#include <weir/connectors/followed_files.hpp>

#include <algorithm>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <set>

#include <sys/vfs.h>

#include <weir/base/hash.hpp>
#include <weir/connectors/file_set.hpp>

namespace weir {
namespace {

constexpr std::int64_t kWritingPause = 10;  // seconds: more than programs pause within a line, less than people wait for its end
constexpr std::int64_t kCoarsestClock = 2;  // seconds: of file systems; two changes may bear the same time for so long
constexpr int kMostListings = 2;            // of a directory that changes all the time: its files are to be read, too

std::optional<struct stat> status_of(const std::string& name) {
  struct stat status {};
  return ::stat(name.c_str(), &status) == 0 ? std::optional(status) : std::nullopt;
}

/// FUSE (sshfs, s3fs) and SMB may number a file anew whenever it is looked at, and need not tell when a directory changes.
bool keeps_inodes(const std::string& name) {
  struct statfs system {};
  if (::statfs(name.c_str(), &system) != 0) return true;
  switch (static_cast<std::uint32_t>(system.f_type)) {
    case 0x65735546:            // FUSE
    case 0xff534d42:            // CIFS
    case 0xfe534d42:            // SMB 2 and 3
    case 0x517b: return false;  // SMB 1
    default: return true;
  }
}

bool is_link(const std::string& name) {
  std::error_code gone;
  return std::filesystem::is_symlink(name, gone);
}

}  // namespace

std::optional<std::vector<FoundSplit>> FollowedFiles::look() {
  std::vector<Directory> before = directories();
  if (unchanged_ == before) return std::nullopt;
  std::vector<FoundSplit> found = list();
  // A file that is renamed while a directory is read may be missed under both names.
  for (int listings = 1; listings < kMostListings; ++listings) {
    std::vector<Directory> after = directories();
    if (after == before) break;
    before = std::move(after);
    found = list();
  }
  if (found.empty() && !looked_) (void)find_files(path_, Follow::NewFiles);
  looked_ = true;
  const std::int64_t now = std::time(nullptr);
  const bool settled =
      std::ranges::all_of(before, [&](const Directory& one) { return one.inode != 0 && one.seconds + kCoarsestClock < now; });
  // What a link leads to may change elsewhere.
  const bool tells_all = settled && std::ranges::none_of(found, [](const FoundSplit& file) { return is_link(file.name); });
  unchanged_ = tells_all ? std::optional(std::move(before)) : std::nullopt;
  return found;
}

std::vector<FollowedFiles::Directory> FollowedFiles::directories() {
  std::vector<Directory> found;
  for (const std::string& name : searched_directories(path_)) {
    const auto status = status_of(name);
    if (status) found.push_back({status->st_dev, inode_of(name, *status), status->st_mtim.tv_sec, status->st_mtim.tv_nsec});
  }
  return found;
}

std::vector<FoundSplit> FollowedFiles::list() {
  std::vector<FoundSplit> found;
  for (const std::string& name : files_now(path_)) {
    if (auto file = look_at(name)) found.push_back(*std::move(file));
  }
  return found;
}

std::optional<FoundSplit> FollowedFiles::look_at(const std::string& name) {
  const auto status = status_of(name);
  if (!status) return std::nullopt;
  return FoundSplit{name, status->st_dev, inode_of(name, *status), static_cast<std::uint64_t>(status->st_size)};
}

std::uint64_t FollowedFiles::inode_of(const std::string& name, const struct stat& status) {
  const auto [device, is_new] = keeps_inodes_.try_emplace(status.st_dev, true);
  if (is_new) device->second = keeps_inodes(name);
  return device->second ? status.st_ino : 0;
}

std::vector<FoundSplit> FollowedFiles::beside(const std::vector<std::string>& names) {
  std::set<std::filesystem::path> directories;
  for (const std::string& name : names) directories.insert(std::filesystem::path(name).parent_path());
  std::vector<FoundSplit> found;
  for (const std::filesystem::path& directory : directories) {
    std::error_code error;  // one that is gone, or may not be listed, has no files
    std::filesystem::directory_iterator entry(directory, error);
    for (const std::filesystem::directory_iterator end; !error && entry != end; entry.increment(error)) {
      if (auto file = look_at(entry->path().string())) found.push_back(*std::move(file));
    }
  }
  return found;
}

std::uint64_t FollowedFiles::hash_of_head(const std::string& name, std::uint64_t bytes) {
  std::string head(bytes, '\0');
  std::ifstream file(name, std::ios::binary);
  file.read(head.data(), static_cast<std::streamsize>(bytes));
  head.resize(static_cast<std::size_t>(file.gcount()));
  return hash_bytes(head);
}

bool FollowedFiles::removed(const std::string& name, std::uint64_t device) {
  std::filesystem::path directory = std::filesystem::path(name).parent_path();
  while (!status_of(directory) && directory.has_relative_path()) directory = directory.parent_path();
  const auto status = status_of(directory.empty() ? "." : directory.string());
  return status && status->st_dev == device;
}

bool may_grow(const struct stat& file) {
  // A time that lies further ahead than clocks differ says nothing.
  return file.st_nlink > 0 && std::abs(std::time(nullptr) - file.st_mtim.tv_sec) < kWritingPause;
}

}  // namespace weir
