// The file system takes "gs://bucket/state" for a folder named "gs:", and state that seems to be in a bucket is lost with the machine.
#pragma once

#include <filesystem>
#include <string>

#include <weir/base/result.hpp>

namespace weir {

/// Refuses a URL of any scheme as the value of an option that takes a local path.
inline Result<void> check_local_path(const std::string& option, const std::filesystem::path& path) {
  const std::string& text = path.native();
  const std::size_t colon = text.find("://");
  if (colon == std::string::npos || text.find('/') < colon) return {};
  std::string message = option + " takes a local path, not a URL; to upload checkpoints, pass the URL to --checkpoint-dir";
  std::error_code ignored;
  if (std::filesystem::exists(path, ignored))
    message += "; to keep using what an earlier run stored on the local disk, pass ./" + path.lexically_normal().string();
  return Error{std::move(message)};
}

}  // namespace weir
