#include <weir/connectors/file_set.hpp>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <string_view>

#include <glob.h>

#include <weir/base/result.hpp>

namespace weir {
namespace {

[[noreturn]] void fail(const std::string& path, const std::string& reason) {
  throw PermanentFailure("cannot read " + path + ": " + reason);
}

bool is_pattern(const std::string& path) { return path.find_first_of("*?[") != std::string::npos; }

std::vector<std::string> in_directory(const std::string& directory) {
  std::vector<std::string> files;
  std::error_code error;
  std::filesystem::directory_iterator entry(directory, error);
  for (const std::filesystem::directory_iterator end; !error && entry != end;
       entry.increment(error)) {
    std::error_code gone;  // a file may vanish while the directory is read
    if (entry->path().filename().string().front() != '.' && entry->is_regular_file(gone))
      files.push_back(entry->path().string());
  }
  if (error) fail(directory, error.message());
  return files;
}

/// Files and directories; only the latter when the pattern ends in a slash.
std::vector<std::string> names_like(const std::string& pattern) {
  glob_t found{};
  static thread_local std::string unreadable;  // glob gives its callback nothing of ours
  const auto refuse = [](const char* directory, int error) {
    const bool is_data = !std::string_view(directory).ends_with("/lost+found");  // which is every file system's own
    if (error == ENOENT || !is_data) return 0;                                   // a directory may vanish, as a file may
    unreadable = std::string(directory) + ": " + std::strerror(error);
    return 1;
  };
  const int status = ::glob(pattern.c_str(), GLOB_NOSORT, refuse, &found);
  std::vector<std::string> names;
  for (std::size_t i = 0; status == 0 && i < found.gl_pathc; ++i) names.emplace_back(found.gl_pathv[i]);
  ::globfree(&found);
  if (status != 0 && status != GLOB_NOMATCH) fail(pattern, status == GLOB_NOSPACE ? "out of memory" : unreadable);
  return names;
}

std::vector<std::string> matching(const std::string& pattern) {
  std::vector<std::string> files = names_like(pattern);
  std::erase_if(files, [](const std::string& name) {
    std::error_code gone;
    return std::filesystem::is_directory(name, gone);
  });
  return files;
}

/// The part of a pattern's path before its first wildcard.
std::filesystem::path fixed_directory(const std::string& pattern) {
  const std::size_t slash = pattern.rfind('/', pattern.find_first_of("*?["));
  return slash == std::string::npos ? "." : pattern.substr(0, slash + 1);
}

}  // namespace

std::vector<std::string> files_now(const std::string& path) {
  std::error_code error;
  const auto status = std::filesystem::status(path, error);
  std::vector<std::string> files;
  if (std::filesystem::is_directory(status)) files = in_directory(path);
  else if (std::filesystem::exists(status)) files = {path};
  else if (is_pattern(path)) files = matching(path);
  std::sort(files.begin(), files.end());
  return files;
}

std::vector<std::string> find_files(const std::string& path, Follow follow) {
  if (path.empty())
    throw Failure("a file source has no path; name a file, a pattern or a directory");
  std::vector<std::string> files = files_now(path);
  if (!files.empty()) return files;
  std::error_code error;
  if (std::filesystem::is_directory(path, error)) {
    if (follow == Follow::No) fail(path, "the directory has no files");
  } else if (is_pattern(path)) {
    if (follow == Follow::No) fail(path, "no file matches");
    if (!std::filesystem::is_directory(fixed_directory(path), error)) {
      fail(path, fixed_directory(path).string() + " is no directory");
    }
  } else {
    fail(path, error ? error.message() : std::strerror(ENOENT));
  }
  return files;
}

std::vector<std::string> searched_directories(const std::string& path) {
  std::error_code error;
  if (std::filesystem::is_directory(path, error)) return {path};
  std::vector<std::string> directories = {fixed_directory(path)};
  if (std::filesystem::exists(path, error)) return directories;
  for (std::size_t slash = path.find('/', path.find_first_of("*?[")); slash != std::string::npos; slash = path.find('/', slash + 1)) {
    for (std::string& name : names_like(path.substr(0, slash + 1))) directories.push_back(std::move(name));
  }
  return directories;
}

}  // namespace weir
