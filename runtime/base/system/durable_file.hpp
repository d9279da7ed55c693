// A file survives a power loss only when its bytes are synced, and its new name only when its directory is synced too.
// Callers word their own messages, so the functions for files return the system's error code, which is empty on success.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string_view>
#include <system_error>

#include <sys/types.h>

#include <weir/base/result.hpp>

namespace weir {

/// Writes all bytes, in as many calls as that takes. Does not sync.
[[nodiscard]] std::error_code write_whole(int descriptor, std::string_view bytes);

struct SyncedFileOptions {
  enum class Existing : std::uint8_t { Overwrite, Refuse };  // Refuse: the code is std::errc::file_exists
  Existing existing = Existing::Overwrite;
  mode_t mode = 0644;  // of a new file, before the umask
};

/// Writes a file and syncs its bytes, but not its name. A failure can leave a part of the bytes.
[[nodiscard]] std::error_code write_synced_file(const std::filesystem::path& file, std::string_view bytes, SyncedFileOptions options = {});

/// Makes the names in a directory durable. An I/O error is an Error: no data was lost, only a name may be.
Result<void> sync_directory(const std::filesystem::path& directory);

}  // namespace weir
