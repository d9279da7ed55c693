#include <weir/state/store_folder.hpp>

#include <algorithm>
#include <cerrno>
#include <fstream>
#include <iterator>
#include <random>

#include <weir/base/error_details.hpp>
#include <weir/base/mapped.hpp>
#include <weir/state/big_endian.hpp>

namespace weir::lsm {
namespace {

namespace fs = std::filesystem;

constexpr const char* kRows = ".rows";
constexpr const char* kManifest = "MANIFEST";

fs::path named(const fs::path& directory, std::uint64_t id, const char* kind) { return directory / (std::to_string(id) + kind); }

/// Retries, because another process may delete the directory as abandoned before it is locked.
HeldDirectory make_live(const fs::path& directory) {
  constexpr int kTries = 5;
  for (int tries = 0; tries < kTries; ++tries) {
    const fs::path path = named(directory, random_id(), kLive);
    std::error_code error;
    fs::create_directories(path, error);
    if (error)
      throw Failure("cannot store state on disk in " + directory.string() + ": " + error.message(),
                    system_error_details(error.value(), directory));
    fs::permissions(path, fs::perms::owner_all, error);  // some file systems have no modes
    if (HeldDirectory live(path); live.is_held() && fs::exists(path, error)) return live;
  }
  throw Failure("cannot store state on disk in " + directory.string() + ": directories cannot be locked there; use a local disk");
}

std::string checksum_of_manifest(CopyId copy, std::string_view manifest) {
  std::string checksum;
  append_big_endian(checksum, hash_join(copy, hash_bytes(manifest)));
  return checksum;
}

}  // namespace

std::uint64_t random_id() {
  thread_local std::random_device random;
  return std::uint64_t{random()} << 32 | random();
}

StoreFolder::StoreFolder(ScratchDirectory& directory) : directory_(directory), live_(make_live(directory.path())) {}

fs::path StoreFolder::path_of(FileId file) const { return named(live_.path(), file, kRows); }

void StoreFolder::remove(FileId file, std::uint64_t bytes) noexcept try {
  removed_bytes_ += bytes;
  ::unlink(path_of(file).c_str());
} catch (const std::bad_alloc&) {  // NOLINT(bugprone-empty-catch): the file is deleted with the directory
}

void StoreFolder::close() {
  const std::lock_guard lock(mutex_);
  copies_.clear();
  if (live_.is_held()) live_.drop();
}

std::optional<std::string> StoreFolder::take_files_of(CopyId copy) {
  HeldDirectory held(named(directory_.path(), copy, kCopy));
  if (!held.is_held()) return std::nullopt;
  std::ifstream file(held.path() / kManifest, std::ios::binary);
  std::string checksum(sizeof(std::uint64_t), '\0');
  if (!file.read(checksum.data(), std::ssize(checksum))) return std::nullopt;
  std::string manifest(std::istreambuf_iterator<char>(file), {});
  if (checksum != checksum_of_manifest(copy, manifest)) return std::nullopt;
  std::error_code error;
  for (fs::directory_iterator entry(held.path(), error), end; !error && entry != end; entry.increment(error)) {
    if (entry->path().extension() == kRows) fs::create_hard_link(entry->path(), live_.path() / entry->path().filename(), error);
    if (error) break;
  }
  if (error) return std::nullopt;
  const std::lock_guard lock(mutex_);
  copies_.emplace(copy, Copy{std::move(held)});
  return manifest;
}

void StoreFolder::make_copy(CopyId copy, std::span<const FileId> files, std::string_view manifest) {
  const fs::path unfinished = named(live_.path(), copy, "");
  std::error_code error;
  fs::create_directory(unfinished, error);
  HeldDirectory held(unfinished);
  for (const FileId file : files) {
    if (!error) fs::create_hard_link(path_of(file), named(unfinished, file, kRows), error);
  }
  std::ofstream text(unfinished / kManifest, std::ios::binary);
  text << checksum_of_manifest(copy, manifest) << manifest << std::flush;
  const std::lock_guard lock(mutex_);
  const bool is_made = !error && text && !is_damaged_ && held.is_held() && held.move_to(named(directory_.path(), copy, kCopy));
  if (is_made) copies_.emplace(copy, Copy{std::move(held), removed_bytes_});
  else held.drop();
}

std::vector<CopyId> StoreFolder::copies() const {
  const std::lock_guard lock(mutex_);
  return map_keys(copies_);
}

void StoreFolder::drop_copies(std::span<const CopyId> unwanted) {
  for (const CopyId id : unwanted) {
    std::unique_lock lock(mutex_);
    auto copy = copies_.extract(id);
    lock.unlock();  // deleting gigabytes takes a while
    if (copy) copy.mapped().directory.drop();
  }
}

std::uint64_t StoreFolder::bytes_only_in_copies() const {
  const std::lock_guard lock(mutex_);
  std::uint64_t bytes = 0;
  for (const auto& [id, copy] : copies_) bytes = std::max(bytes, removed_bytes_ - copy.removed_before);
  return bytes;
}

void StoreFolder::give_up_copies() {
  {
    const std::lock_guard lock(mutex_);
    is_damaged_ = true;
  }
  drop_copies(copies());
}

void StoreFolder::fail(int code) {
  if (code == EIO || code == ENODATA || code == EBADMSG || code == EUCLEAN) give_up_copies();
  directory_.fail(code);
}

void StoreFolder::fail_damaged(FileId file, const char* part) {
  give_up_copies();
  throw Failure("state on disk is damaged, and will be rebuilt from the checkpoint: the " + std::string(part) + " of " +
                path_of(file).string());
}

}  // namespace weir::lsm
