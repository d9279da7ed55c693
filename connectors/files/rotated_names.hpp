// What a log may have been called before it was rotated: app.log.1, app.log-20240417, app-2024-04-17.log and app.log.old were app.log.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace weir {

/// Takes a file name without its directory. Returns nothing if it is not a rotated name, for example that of a compressed log.
std::vector<std::string> names_before_rotation(std::string_view name);

}  // namespace weir
