#include <weir/base/durable_file.hpp>

#include <cerrno>
#include <cstring>

#include <fcntl.h>

#include <weir/base/descriptor.hpp>
#include <weir/base/error_details.hpp>

namespace weir {

std::error_code write_whole(int descriptor, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t written = ::write(descriptor, bytes.data(), bytes.size());
    if (written >= 0) bytes.remove_prefix(static_cast<std::size_t>(written));
    else if (errno != EINTR) return {errno, std::generic_category()};
  }
  return {};
}

std::error_code write_synced_file(const std::filesystem::path& file, std::string_view bytes, SyncedFileOptions options) {
  const int existing = options.existing == SyncedFileOptions::Existing::Refuse ? O_EXCL : O_TRUNC;
  const Descriptor out(::open(file.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | existing, options.mode));
  if (!out.valid()) return {errno, std::generic_category()};
  if (const std::error_code error = write_whole(out.get(), bytes)) return error;
  return {::fsync(out.get()) == 0 ? 0 : errno, std::generic_category()};
}

Result<void> sync_directory(const std::filesystem::path& directory) {
  const Descriptor opened(::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  // Some file systems cannot sync a directory and say EINVAL; on those there is nothing to wait for.
  if (opened.valid() && (::fsync(opened.get()) == 0 || errno == EINVAL)) return {};
  const int code = errno;
  return Error{"cannot sync directory " + directory.string() + ": " + std::strerror(code), system_error_details(code, directory)};
}

}  // namespace weir
