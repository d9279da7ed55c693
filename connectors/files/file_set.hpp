// Which files a source reads, given what its user wrote: a file, a pattern, a directory.
//
//   path := file | directory | pattern      pattern as in a shell: * ? [a-z], and ** for any number of folders
//
// A name that exists is taken as it is, so that files with brackets in their names can be read. A directory stands for the files in it and
// in its partitions: folders named key=value, at any depth. The order is that of the bytes of the names.
//
// Left out are names that begin with a dot, as in a shell, and what Hadoop and Spark keep beside their data, such as _SUCCESS and
// _temporary. Partitions and ** follow no links to folders.
//
// How files are known that are followed, and what becomes of those that grow: followed_files.hpp.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace weir {

/// Whether files that appear while the job runs are read too, and what is appended to files; such a source does not end.
enum class Follow : std::uint8_t { No, NewFiles };

/// What a path stands for at one moment.
struct FileListing {
  std::vector<std::string> files;
  std::vector<std::string> directories;  // when none of them has changed, the files are the same, unless there are links
  std::vector<std::string> left_out;     // folders with files that the user may have meant, too
  bool has_links = false;                // also such that lead nowhere for now
  bool has_markers = false;              // _SUCCESS and the like: the data may be whole though there is none
};

/// No files are no failure.
FileListing list_files(const std::string& path);

/// Throws Failure when a listing has no files - where new ones are followed, when even the directory is missing - with one line that names
/// the path.
void require_files(const std::string& path, const FileListing& listing, Follow follow);

/// The files that exist now. Throws as require_files() does.
std::vector<std::string> find_files(const std::string& path, Follow follow);

/// Names a folder that is left out, and says how to read it.
std::string advice_on_folder(const std::string& folder);

}  // namespace weir
