// Programs that rotate logs add a suffix to the name of a file that they compress.
#pragma once

#include <initializer_list>
#include <string_view>

namespace weir {

/// `app.log.1` for `app.log.1.gz`. Any other name stays as it is.
constexpr std::string_view name_before_compression(std::string_view name) {
  for (const std::string_view suffix : {".gz", ".zst", ".xz", ".bz2", ".lz4", ".zip"}) {
    if (name.ends_with(suffix)) return name.substr(0, name.size() - suffix.size());
  }
  return name;
}

constexpr bool is_compressed_name(std::string_view name) { return name_before_compression(name).size() < name.size(); }

}  // namespace weir
