// The code of a stored Java or Python function is too large for the replicated log. Each of its files or directories is therefore kept
// among the bundles of every node, as a tree (shell/script_code.hpp), and the function's definition names it by its hash:
//
//   path := "stored:" sha256 "/" name
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace weir {

inline constexpr std::string_view kStoredCodeScheme = "stored:";

/// Returns the hash in the path with which `text` begins, or nullopt if that is not a path of stored code.
inline std::optional<std::string> stored_code_id(std::string_view text) {
  constexpr std::size_t kDigits = 64;
  if (!text.starts_with(kStoredCodeScheme)) return std::nullopt;
  text.remove_prefix(kStoredCodeScheme.size());
  if (text.find_first_not_of("0123456789abcdef") != kDigits || text[kDigits] != '/') return std::nullopt;
  return std::string(text.substr(0, kDigits));
}

/// Returns the tree with this hash. Throws Failure.
using ReadStoredCode = std::function<std::string(const std::string& id)>;

}  // namespace weir
