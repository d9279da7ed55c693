#include <weir/connectors/file_set.hpp>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <string_view>

#include <glob.h>

#include <weir/base/error_details.hpp>
#include <weir/base/result.hpp>

namespace weir {
namespace {

[[noreturn]] void fail(const std::string& path, const std::string& reason, int error_number = ENOENT) {
  throw PermanentFailure("cannot read " + path + ": " + reason, system_error_details(error_number, path));
}

bool is_pattern(const std::string& path) { return path.find_first_of("*?[") != std::string::npos; }

/// What Hadoop, Spark and file systems keep beside data. Other names that begin with an underscore may be a user's.
bool is_marker(std::string_view name) {
  for (const std::string_view marker : {"_SUCCESS", "_metadata", "_common_metadata", "_spark_metadata", "_temporary", "lost+found"}) {
    if (name == marker) return true;
  }
  return name.starts_with("_committed_") || name.starts_with("_started_") || name.ends_with("._COPYING_");
}

/// Whether a wildcard has matched a marker, be it the file or a folder on the way. A part that begins with an underscore asks for them.
bool has_matched_marker(const std::filesystem::path& pattern, const std::filesystem::path& name) {
  auto part = pattern.begin();
  for (auto matched = name.begin(); matched != name.end() && part != pattern.end(); ++matched, ++part) {
    if (is_marker(matched->native()) && *part != *matched && !part->native().starts_with('_')) return true;
  }
  return false;
}

/// Calls `take` with the entries that are neither hidden nor markers.
void for_entries(const std::string& directory, FileListing& listing, const auto& take) {
  std::error_code error;
  std::filesystem::directory_iterator entry(directory.empty() ? "." : directory, error);
  for (const std::filesystem::directory_iterator end; !error && entry != end; entry.increment(error)) {
    const std::string name = entry->path().filename().string();
    if (is_marker(name)) listing.has_markers = listing.has_markers || name == "_SUCCESS";
    else if (name.front() != '.') take(*entry, name);
  }
  if (error && error != std::errc::no_such_file_or_directory)
    fail(directory, error.message(), error.value());  // it may vanish, as a file may
}

bool holds_files(const std::string& folder) {
  std::error_code error;
  std::filesystem::recursive_directory_iterator entry(folder, std::filesystem::directory_options::skip_permission_denied, error);
  for (const std::filesystem::recursive_directory_iterator end; !error && entry != end; entry.increment(error)) {
    const std::string name = entry->path().filename().string();
    std::error_code gone;
    if (name.front() == '.' || is_marker(name)) entry.disable_recursion_pending();
    else if (entry->is_regular_file(gone)) return true;
  }
  return false;
}

/// One that is empty is watched, since files may come.
void leave_out_folder(const std::string& folder, FileListing& listing) {
  (holds_files(folder) ? listing.left_out : listing.directories).push_back(folder);
}

void list_directory(const std::string& directory, FileListing& listing) {
  listing.directories.push_back(directory);
  for_entries(directory, listing, [&](const std::filesystem::directory_entry& entry, const std::string& name) {
    std::error_code gone;  // a file may vanish while the directory is read
    const bool is_link = entry.is_symlink(gone);
    if (!entry.is_directory(gone)) {
      listing.has_links = listing.has_links || is_link;
      if (entry.is_regular_file(gone)) listing.files.push_back(entry.path().string());
    } else if (!is_link && name.find('=') != std::string::npos) {
      list_directory(entry.path().string(), listing);
    } else {
      leave_out_folder(entry.path().string(), listing);
    }
  });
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
  if (status != 0 && status != GLOB_NOMATCH)
    fail(pattern, status == GLOB_NOSPACE ? "out of memory" : unreadable, status == GLOB_NOSPACE ? ENOMEM : EACCES);
  return names;
}

/// The part of a pattern's path before its first wildcard.
std::filesystem::path fixed_directory(const std::string& pattern) {
  const std::size_t slash = pattern.rfind('/', pattern.find_first_of("*?["));
  return slash == std::string::npos ? "." : pattern.substr(0, slash + 1);
}

/// A pattern that matches this name alone.
std::string as_pattern(std::string_view name) {
  std::string pattern;
  for (const char c : name) {
    if (std::string_view("*?[\\").find(c) != std::string_view::npos) pattern += '\\';
    pattern += c;
  }
  return pattern;
}

enum class MatchedFolders : std::uint8_t { LeftOut, Searched };

void list_pattern(const std::string& pattern, MatchedFolders folders, FileListing& listing);

/// `rest` is looked for in a folder, which is empty or ends in a slash, and in all below it.
void list_below(const std::string& folder, const std::string& rest, FileListing& listing) {
  listing.directories.push_back(folder.empty() ? "." : folder);
  list_pattern(as_pattern(folder) + rest, MatchedFolders::Searched, listing);
  for_entries(folder, listing, [&](const std::filesystem::directory_entry& entry, const std::string& name) {
    std::error_code gone;
    if (!entry.is_directory(gone)) return;
    if (entry.is_symlink(gone)) leave_out_folder(folder + name, listing);
    else list_below(folder + name + "/", rest, listing);
  });
}

void list_pattern(const std::string& pattern, MatchedFolders folders, FileListing& listing) {
  const std::size_t deep = ("/" + pattern).find("/**");  // where that part begins
  for (std::size_t slash = pattern.find('/', pattern.find_first_of("*?[")); slash < deep; slash = pattern.find('/', slash + 1)) {
    for (std::string& name : names_like(pattern.substr(0, slash + 1))) listing.directories.push_back(std::move(name));
  }
  if (deep != std::string::npos) {
    const std::string rest = pattern.substr(deep).starts_with("**/") ? pattern.substr(deep + 3) : pattern.substr(deep + 1);
    for (const std::string& folder : deep == 0 ? std::vector<std::string>(1) : names_like(pattern.substr(0, deep))) {
      if (!has_matched_marker(pattern, folder)) list_below(folder, rest.empty() ? "*" : rest, listing);
    }
    return;
  }
  const std::filesystem::path parts = pattern;
  for (std::string& name : names_like(pattern)) {
    if (has_matched_marker(parts, name)) continue;
    std::error_code gone;
    if (std::filesystem::is_directory(name, gone)) {
      if (folders == MatchedFolders::LeftOut) leave_out_folder(name, listing);
      continue;
    }
    listing.has_links = listing.has_links || std::filesystem::is_symlink(name, gone);
    listing.files.push_back(std::move(name));
  }
}

}  // namespace

FileListing list_files(const std::string& path) {
  std::error_code error;
  const auto status = std::filesystem::status(path, error);
  FileListing listing;
  if (std::filesystem::is_directory(status)) {
    list_directory(path, listing);
  } else {
    listing.directories.push_back(fixed_directory(path));
    listing.has_links = std::filesystem::is_symlink(path, error);
    if (std::filesystem::exists(status)) listing.files = {path};
    else if (is_pattern(path)) list_pattern(path, MatchedFolders::LeftOut, listing);
  }
  for (std::vector<std::string>* names : {&listing.files, &listing.directories, &listing.left_out}) {
    std::ranges::sort(*names);
    names->erase(std::unique(names->begin(), names->end()), names->end());
  }
  return listing;
}

void require_files(const std::string& path, const FileListing& listing, Follow follow) {
  if (path.empty()) throw Failure("a file source has no path; name a file, a pattern or a directory");
  if (!listing.files.empty()) return;
  const std::string advice = listing.left_out.empty() ? "" : "; " + advice_on_folder(listing.left_out.front());
  std::error_code error;
  if (std::filesystem::is_directory(path, error)) {
    if (follow == Follow::No && !(listing.has_markers && advice.empty())) fail(path, "the directory has no files" + advice);
  } else if (is_pattern(path)) {
    if (follow == Follow::No) fail(path, "no file matches" + advice);
    if (!std::filesystem::is_directory(fixed_directory(path), error)) {
      fail(path, fixed_directory(path).string() + " is not a directory");
    }
  } else {
    fail(path, error ? error.message() : std::strerror(ENOENT), error ? error.value() : ENOENT);
  }
}

std::vector<std::string> find_files(const std::string& path, Follow follow) {
  FileListing listing = list_files(path);
  require_files(path, listing, follow);
  return std::move(listing.files);
}

std::string advice_on_folder(const std::string& folder) {
  const std::filesystem::path name = (std::filesystem::path(folder) / "").parent_path();
  std::error_code gone;
  const std::filesystem::path root = std::filesystem::is_symlink(name, gone) ? name : name.parent_path();
  return "the files in the folder " + name.string() + " are not read; to read them, give the path " + (root / "**").string();
}

}  // namespace weir
