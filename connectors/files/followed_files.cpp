#include <weir/connectors/followed_files.hpp>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <system_error>
#include <utility>

#include <fcntl.h>
#include <fnmatch.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <weir/base/compressed_name.hpp>
#include <weir/base/descriptor.hpp>
#include <weir/base/hash.hpp>
#include <weir/connectors/file_lineage.hpp>
#include <weir/connectors/file_rows.hpp>
#include <weir/connectors/last_rows.hpp>
#include <weir/connectors/rotated_names.hpp>
#include <weir/connectors/warning.hpp>

namespace weir {
namespace {

constexpr std::int64_t kCoarsestClock = 2;      // seconds: of file systems; two changes may bear the same time for so long
constexpr std::uint64_t kTailBytes = 16 << 10;  // few enough to be read again whenever a file has grown

std::optional<struct stat> status_of(const std::string& name) {
  struct stat status{};
  return ::stat(name.c_str(), &status) == 0 ? std::optional(status) : std::nullopt;
}

std::int64_t nanoseconds_of(const auto& time) {
  return static_cast<std::int64_t>(static_cast<std::uint64_t>(time.tv_sec) * 1'000'000'000 + static_cast<std::uint64_t>(time.tv_nsec));
}

/// FUSE (sshfs, s3fs) and SMB may number a file anew whenever it is looked at, and need not tell when a directory changes.
bool has_lasting_inodes(const std::string& name) {
  struct statfs system{};
  if (::statfs(name.c_str(), &system) != 0) return true;
  switch (static_cast<std::uint32_t>(system.f_type)) {
    case 0x65735546:            // FUSE
    case 0xff534d42:            // CIFS
    case 0xfe534d42:            // SMB 2 and 3
    case 0x517b: return false;  // SMB 1
    default: return true;
  }
}

/// The folder that a link leads to, by way of any others, also when there is no such file in it. Empty for what is no link.
std::optional<std::string> folder_of_target(const std::string& link) {
  constexpr int kMostLinks = 40;  // as Linux follows
  std::filesystem::path name = link;
  std::error_code error;
  int links = 0;
  for (; links < kMostLinks; ++links) {
    const std::filesystem::path target = std::filesystem::read_symlink(name, error);
    if (error) break;
    name = name.parent_path() / target;
  }
  if (links == 0) return std::nullopt;
  const std::filesystem::path folder = std::filesystem::canonical(name.parent_path() / ".", error);  // ".." may follow a link
  return (error ? name.parent_path() : folder).string();
}

/// After a call that failed. A log that was taken for gone or rewritten because of a passing error would be read again.
void fail_if_passing(const std::string& name) {
  const int error = errno;
  if (error == EIO || error == EMFILE || error == ENFILE || error == ENOMEM || error == ETIMEDOUT)
    throw Failure("cannot read " + name + ": " + std::generic_category().message(error));
}

/// Of the bytes that are there.
std::uint64_t hash_of_range(const std::string& name, std::uint64_t begin, std::uint64_t end) {
  std::string bytes(end - begin, '\0');
  std::size_t filled = 0;
  const Descriptor file(::open(name.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  if (!file.valid()) fail_if_passing(name);
  while (file.valid() && filled < bytes.size()) {
    const ssize_t count = ::pread(file.get(), bytes.data() + filled, bytes.size() - filled, static_cast<off_t>(begin + filled));
    if (count < 0 && errno == EINTR) continue;
    if (count < 0) fail_if_passing(name);
    if (count <= 0) break;
    filled += static_cast<std::size_t>(count);
  }
  bytes.resize(filled);
  return hash_bytes(bytes);
}

/// The names, without the folder, that a file may have had as a log. While a rotated log is being compressed, only the original has any.
std::vector<std::string> former_names(const std::filesystem::path& file) {
  std::vector<std::string> names = names_before_rotation(file.filename().string());
  const std::filesystem::path original = name_before_compression(file.native());
  if (original == file || status_of(original)) return names;
  for (std::string& name : names_before_rotation(original.filename().string())) names.push_back(std::move(name));
  return names;
}

}  // namespace

FollowedFiles::FollowedFiles(std::string path) : path_(std::move(path)), last_rows_(std::make_shared<LastRows>()) {}

std::vector<std::string> FollowedFiles::files(Follow follow) {
  FileListing listing = list_files(path_);
  require_files(path_, listing, follow);
  warn_of_folders(listing);
  return std::move(listing.files);
}

void FollowedFiles::warn_of_folders(const FileListing& listing) {
  if (listing.left_out.empty() || context_ == nullptr || context_->task() != 0 || std::exchange(warned_of_folders_, true)) return;
  const std::size_t others = listing.left_out.size() - 1;
  warn(context_->name(), advice_on_folder(listing.left_out.front()) + (others > 0 ? " (and " + std::to_string(others) + " more)" : ""));
}

std::optional<std::vector<FoundSplit>> FollowedFiles::look() {
  // The name that a file has now, if it is read on under that.
  const auto find = [this](const InputFile& file) -> std::optional<std::string> {
    for (const FoundSplit& other : beside({file.path()})) {
      const bool is_traced = context_->attempt().job == 0 || !names_before_rotation(other.name.substr(other.name.rfind('/') + 1)).empty();
      if (is_traced && file.has_name(other.name)) return other.name;
    }
    const auto listed = std::ranges::find_if(listed_, [&](const std::string& name) { return file.has_name(name); });
    return listed == listed_.end() ? std::nullopt : std::optional(*listed);
  };
  const auto tell_of_unread_rows = [&] {
    if (context_ != nullptr) last_rows_->closed_logs().look(find, *context_);
  };
  const std::vector<Directory> before = directories();
  if (unchanged_ == before) {
    tell_of_unread_rows();
    return std::nullopt;
  }
  const std::int64_t began = std::time(nullptr);
  const auto is_settled = [&](const Directory& one) { return one.inode != 0 && one.seconds + kCoarsestClock < began; };
  earlier_targets_ = std::exchange(targets_, {});
  std::vector<FoundSplit> found = list();
  std::vector<Directory> after = directories();
  // A file that is renamed while a directory is read may be missed under both names. Only once more: the files are to be read, too.
  if (after != before && !std::ranges::all_of(after, is_settled)) {
    found = list();
    after = directories();
  }
  // What a link leads to may change elsewhere.
  const bool tells_all = !has_links_ && std::ranges::all_of(after, is_settled);
  unchanged_ = tells_all ? std::optional(std::move(after)) : std::nullopt;
  tell_of_unread_rows();
  return found;
}

std::vector<FollowedFiles::Directory> FollowedFiles::directories() {
  std::vector<Directory> found;
  for (const std::string& name : searched_) {
    const auto status = status_of(name);
    if (!status) continue;
    const std::uint64_t inode = keeps_inodes(name, status->st_dev) ? status->st_ino : 0;
    found.push_back({status->st_dev, inode, status->st_mtim.tv_sec, status->st_mtim.tv_nsec});
  }
  return found;
}

std::vector<FoundSplit> FollowedFiles::list() {
  FileListing listing = list_files(path_);
  if (!looked_) require_files(path_, listing, Follow::NewFiles);
  looked_ = true;
  warn_of_folders(listing);
  searched_ = std::move(listing.directories);
  has_links_ = listing.has_links;
  listed_.clear();
  std::vector<FoundSplit> found;
  for (const std::string& name : listing.files) {
    listed_.insert(absolute_name(name));
    if (auto file = describe(name, Name::Followed)) found.push_back(*std::move(file));
    if (auto folder = has_links_ ? folder_of_target(name) : std::nullopt) targets_[absolute_name(name)] = *std::move(folder);
  }
  // A file that was replaced meanwhile has left its inode to the copy of a later one, as when rsync goes through a folder.
  std::map<std::pair<std::uint64_t, std::uint64_t>, FoundSplit*> by_inode;
  for (FoundSplit& file : found) {
    FoundSplit* earlier = file.inode == 0 ? nullptr : std::exchange(by_inode[{file.device, file.inode}], &file);
    if (auto now = earlier != nullptr ? describe(earlier->name, Name::Followed) : std::nullopt) *earlier = *std::move(now);
  }
  return found;
}

std::optional<FoundSplit> FollowedFiles::look_at(const std::string& name) { return describe(name, Name::Any); }

std::optional<FoundSplit> FollowedFiles::describe(const std::string& name, Name kind) {
  struct statx status{};
  if (::statx(AT_FDCWD, name.c_str(), 0, STATX_BASIC_STATS | STATX_BTIME, &status) != 0) {
    fail_if_passing(name);
    return std::nullopt;
  }
  FoundSplit file{name, makedev(status.stx_dev_major, status.stx_dev_minor), 0, status.stx_size};
  const bool is_settled = std::abs(std::time(nullptr) - status.stx_ctime.tv_sec) > kCoarsestClock;
  file.version = is_settled ? nanoseconds_of(status.stx_ctime) : FoundSplit::kUnsettled;
  file.modified_ns = nanoseconds_of(status.stx_mtime);
  if (!keeps_inodes(name, file.device)) return file;
  file.inode = status.stx_ino;
  file.born_ns = (status.stx_mask & STATX_BTIME) != 0 ? nanoseconds_of(status.stx_btime) : 0;
  const bool is_own_name = kind == Name::Any && name.starts_with('/');  // as the engine asks for many files at every look
  const FileLineage::File identity{is_own_name ? name : absolute_name(name), file.device, file.inode, file.born_ns};
  file.first_name = kind == Name::Followed ? FileLineage::of_process().enter(identity) : FileLineage::of_process().first_name(identity);
  return file;
}

bool FollowedFiles::keeps_inodes(const std::string& name, std::uint64_t device) {
  const auto [known, is_new] = keeps_inodes_.try_emplace(device, true);
  if (is_new) known->second = has_lasting_inodes(name);
  return known->second;
}

std::set<std::string> FollowedFiles::folders_of(const std::string& name) const {
  std::set<std::string> folders{std::filesystem::path(name).parent_path().string()};
  if (auto folder = folder_of_target(name)) folders.insert(*std::move(folder));
  if (const auto earlier = earlier_targets_.find(absolute_name(name)); earlier != earlier_targets_.end()) folders.insert(earlier->second);
  return folders;
}

std::vector<FoundSplit> FollowedFiles::beside(const std::vector<std::string>& names) {
  std::set<std::string> directories;
  for (const std::string& name : names) directories.merge(folders_of(name));
  std::vector<FoundSplit> found;
  for (const std::string& directory : directories) {
    std::error_code error;  // one that is gone, or may not be listed, has no files
    std::filesystem::directory_iterator entry(directory, error);
    for (const std::filesystem::directory_iterator end; !error && entry != end; entry.increment(error)) {
      if (auto file = look_at(entry->path().string())) found.push_back(*std::move(file));
    }
  }
  return found;
}

/// Births may lag behind this by a tick of the kernel, a few milliseconds, and are never ahead: no file that was there passes for young.
std::int64_t FollowedFiles::clock_ns() { return std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count(); }

std::vector<RotatedSplit> FollowedFiles::rotated_since(std::int64_t born_ns) {
  std::set<std::string> folders;
  for (const std::string& folder : searched_) folders.insert(absolute_name(folder + "/"));
  for (const auto& [link, folder] : targets_) folders.insert(absolute_name(folder + "/"));
  std::multimap<std::int64_t, RotatedSplit> found;
  for (const std::string& folder : folders) {
    std::error_code error;
    std::filesystem::directory_iterator entry(folder, error);
    for (const std::filesystem::directory_iterator end; !error && entry != end; entry.increment(error)) {
      const std::string name = entry->path().string();
      std::error_code gone;
      if (listed_.contains(name) || entry->is_symlink(gone) || !entry->is_regular_file(gone)) continue;
      for (const std::string& former_name : former_names(entry->path())) {
        auto rotated = as_rotated(name, folder + former_name, born_ns);
        if (!rotated) continue;
        const auto status = rotated->split.born_ns == 0 ? status_of(name) : std::nullopt;
        const std::int64_t time = status ? nanoseconds_of(status->st_mtim) : rotated->split.born_ns;
        found.emplace(time, *std::move(rotated));
        break;
      }
    }
  }
  std::vector<RotatedSplit> oldest_first;
  for (auto& [time, rotated] : found) oldest_first.push_back(std::move(rotated));
  return oldest_first;
}

std::optional<RotatedSplit> FollowedFiles::as_rotated(const std::string& name, const std::string& former_name, std::int64_t since_ns) {
  auto file = look_at(name);
  const auto status = file ? status_of(name) : std::nullopt;
  if (!status || file->bytes == 0) return std::nullopt;
  // A copy of an old log keeps the time at which that was written.
  const bool is_young = file->born_ns > since_ns && status->st_mtim.tv_sec >= file->born_ns / 1'000'000'000;
  if (!is_young && nanoseconds_of(status->st_mtim) <= since_ns) return std::nullopt;
  const auto followed_name = followed_as(former_name);
  if (!followed_name || followed_as(name)) return std::nullopt;
  file->first_name = FileLineage::of_process().first_name({*followed_name, file->device, file->inode, file->born_ns});
  RotatedSplit rotated{*std::move(file), *followed_name};
  if (is_compressed_name(name) && !is_compressed_name(former_name)) {
    // gzip and logrotate give it the time at which the log was last written. Other programs leave the time of the compression.
    const std::int64_t written_ns = nanoseconds_of(status->st_mtim);
    if (written_ns <= since_ns) return std::nullopt;
    if (written_ns >= rotated.split.born_ns) rotated.sign = RotatedSplit::Sign::Unsure;
  } else if (const auto holder = look_at(former_name)) {
    if (holder->born_ns < rotated.split.born_ns) rotated.sign = RotatedSplit::Sign::Copied;
  } else if (*followed_name != absolute_name(path_)) {
    rotated.sign = RotatedSplit::Sign::Unsure;
  }
  return rotated;
}

std::optional<std::string> FollowedFiles::followed_as(const std::string& name) const {
  const std::filesystem::path file = name;
  const std::string path = absolute_name(path_);
  if (listed_.contains(name) || name == path) return name;
  std::error_code error;
  for (const auto& [link, folder] : targets_) {
    if (file.parent_path() == folder && std::filesystem::weakly_canonical(link, error) == file) return link;
  }
  const auto is_its_folder = [&](const std::string& folder) { return absolute_name(folder + "/") == (file.parent_path() / "").string(); };
  const std::string pattern = std::filesystem::path(path).filename().string();
  const bool matches =
      ::fnmatch(pattern.c_str(), file.filename().c_str(), FNM_PERIOD) == 0 && std::ranges::any_of(searched_, is_its_folder);
  const bool has_depth = path.find("**") != std::string::npos;
  return matches && (has_depth || ::fnmatch(path.c_str(), name.c_str(), FNM_PATHNAME) == 0) ? std::optional(name) : std::nullopt;
}

std::uint64_t FollowedFiles::hash_of_head(const std::string& name, std::uint64_t bytes) { return hash_of_range(name, 0, bytes); }

std::uint64_t FollowedFiles::hash_before(const std::string& name, std::uint64_t end) {
  return hash_of_range(name, end - std::min(kTailBytes, end), end);
}

bool FollowedFiles::awaits_writer(const FoundSplit& split) { return last_rows_->awaits_writer(split.name, split.bytes); }

bool FollowedFiles::removed(const std::string& name, std::uint64_t device) {
  const bool is_removed = std::ranges::any_of(folders_of(name), [&](std::filesystem::path directory) {
    while (!status_of(directory) && directory.has_relative_path()) directory = directory.parent_path();
    const auto status = status_of(directory.empty() ? "." : directory.string());
    return status && status->st_dev == device;
  });
  if (is_removed && context_ != nullptr) last_rows_->give_up(name, *context_);
  return is_removed;
}

}  // namespace weir
