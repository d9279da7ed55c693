#include <weir/node/state_file.hpp>

#include <fstream>

#include <fnmatch.h>

#include <weir/base/durable_file.hpp>

namespace weir {

/// A crash can leave a file of Weir empty or filled with zeros.
bool StateFile::belongs_to_user(const std::filesystem::path& directory) const {
  std::error_code ignored;
  if (std::filesystem::is_directory(directory / name, ignored)) return true;
  std::string line;
  if (!std::getline(std::ifstream(directory / name) >> std::ws, line) || line.find_first_not_of('\0') == std::string::npos) return false;
  return ::fnmatch(pattern, line.c_str(), FNM_EXTMATCH) != 0;
}

std::vector<std::string> StateFile::read_lines(const std::filesystem::path& directory) const {
  std::vector<std::string> lines;
  if (directory.empty() || belongs_to_user(directory)) return lines;
  std::ifstream file(directory / name);
  for (std::string line; std::getline(file, line);) lines.push_back(line);
  return lines;
}

void StateFile::require_replaceable(const std::filesystem::path& directory) const {
  if (directory.empty() || !belongs_to_user(directory)) return;
  throw Failure((directory / name).string() + " was not written by Weir, which needs that name; move it, or use another state directory");
}

void StateFile::write(const std::filesystem::path& directory, std::string_view content) const {
  require_replaceable(directory);
  const std::string unfinished = (directory / name).string() + ".new";
  std::error_code error = write_synced_file(unfinished, content, {.mode = 0600});
  if (!error) std::filesystem::rename(unfinished, directory / name, error);
  if (error) throw Failure("cannot write " + unfinished + ": " + error.message());
  sync_directory(directory).or_throw();
}

void StateFile::remove(const std::filesystem::path& directory) const {
  std::error_code ignored;  // there may be none
  if (!belongs_to_user(directory) && std::filesystem::remove(directory / name, ignored)) sync_directory(directory).or_throw();
}

}  // namespace weir
