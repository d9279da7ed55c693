// Rules for the names of objects, which sources, sinks and stores share.
#pragma once

#include <string>
#include <string_view>

namespace weir {

/// Whether readers leave out a file or folder of this name. By Hadoop's custom these are unfinished or hold no rows: ".x", "_SUCCESS",
/// "x._COPYING_". As in Spark, a partition such as "_day=1" is not hidden.
bool is_hidden_name(std::string_view name);

/// Whether no part of a relative path is empty or hidden.
bool is_visible_path(std::string_view path);

/// 64 random bits as text, for a name that no other writer uses.
std::string random_name();

}  // namespace weir
