// Records who has changed what, in a file that is independent of the log level. The file is opened for each line, so it can be rotated by
// renaming it. Any thread.
//
//   line := {"time": text, "author": text, "role": text, "action": text} "\n"
#pragma once

#include <filesystem>

#include <weir/node/access_token.hpp>

namespace weir {

/// Each change is also passed to `inform`, and to `warn` if the file cannot be written.
AccessToken::Audit audit_log(std::filesystem::path file, AccessToken::Warn inform, AccessToken::Warn warn);

}  // namespace weir
