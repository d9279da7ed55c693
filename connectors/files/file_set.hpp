// Which files a source reads, given what its user wrote: a file, a pattern, a directory.
//
//   path := file | directory | pattern      pattern as in a shell: * ? [a-z], not **
//
// A name that exists is taken as it is, so that files with brackets in their names can be read. Names that begin with a dot
// do not match, as in a shell; a directory stands for the files directly in it. The order is that of the bytes of the names.
//
// How files are known that are followed, and what becomes of those that grow: followed_files.hpp.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace weir {

/// Whether files that appear while the job runs are read too, and what is appended to files; such a source does not end.
enum class Follow : std::uint8_t { No, NewFiles };

/// The files that exist now. Throws Failure when there are none - where new ones are followed, when even the directory is
/// missing - with one line that names the path.
std::vector<std::string> find_files(const std::string& path, Follow follow);

/// The files that exist now; none is no failure.
std::vector<std::string> files_now(const std::string& path);

/// The directories in which files are looked for. When none of them has changed, the files are the same.
std::vector<std::string> searched_directories(const std::string& path);

}  // namespace weir
