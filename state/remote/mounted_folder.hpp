// A RemoteFolder in a directory, for network file systems, on which LMDB itself must not run. Objects are written as hidden files, synced
// and then given their name.
#pragma once

#include <weir/state/remote_folder.hpp>

namespace weir {

std::unique_ptr<RemoteFolder> open_mounted_folder(const std::filesystem::path& directory);

}  // namespace weir
