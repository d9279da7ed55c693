// Serves the manual below /docs. Its files are in ../share/weir/manual, relative to the program, in a build tree and in an installation.
// Like the dashboard's files they hold no data of a cluster, so they need no token. Any thread.
#pragma once

#include <string_view>

#include <weir/node/http_message.hpp>

namespace weir {

bool is_manual_path(std::string_view path);

/// Answers a GET request for a decoded path that is_manual_path() accepts.
HttpAnswer manual_file(std::string_view path);

}  // namespace weir
