#include <weir/base/moved_paths.hpp>

#include <filesystem>

namespace weir {
namespace {

bool lies_in(std::string_view path, const std::string& directory) {
  return !path.empty() && path.starts_with(directory) && (path.size() == directory.size() || path[directory.size()] == '/');
}

/// "" of "/", so that a slash and the rest can follow.
std::string without_slash(std::string path) {
  while (path.ends_with('/')) path.pop_back();
  return path;
}

}  // namespace

Result<MovedPaths> parse_moved(const std::vector<std::string>& moves) {
  MovedPaths paths;
  for (const std::string& move : moves) {
    const std::size_t equals = move.find('=');
    if (equals == 0 || equals == std::string::npos || equals + 1 == move.size()) return Error{"expected OLD=NEW, not '" + move + "'"};
    const std::string old = without_slash(move.substr(0, equals));
    if (!paths.emplace(old, without_slash(move.substr(equals + 1))).second) return Error{old + " is moved twice"};
  }
  return paths;
}

std::string moved(const MovedPaths& paths, std::string_view path) {
  const MovedPaths::value_type* longest = nullptr;
  for (const auto& move : paths) {
    if (lies_in(path, move.first) && (longest == nullptr || move.first.size() > longest->first.size())) longest = &move;
  }
  if (longest == nullptr) return std::string(path);
  const auto& [old, now] = *longest;
  const bool before = lies_in(now, old) && lies_in(path, now);
  return before ? std::string(path) : now + std::string(path.substr(old.size()));
}

std::string move_between(const std::string& before, const std::string& now) {
  std::filesystem::path old = before;
  std::filesystem::path other = now;
  while (old.filename() == other.filename() && old.parent_path().has_relative_path() && other.parent_path().has_relative_path()) {
    old = old.parent_path();
    other = other.parent_path();
  }
  return old.string() + "=" + other.string();
}

}  // namespace weir
