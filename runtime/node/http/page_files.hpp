// The dashboard's files as they are served. A page that is open during an upgrade, or behind a load balancer, must never mix the files of
// two releases. All files except the index therefore have the hash of the whole set in their paths, and may be cached forever:
//
//   /                   index.html, whose references to the other files are rewritten; never cached
//   /page/HASH/NAME     NAME may have folders; another HASH is not found
//
// All references are relative, so the page works below a proxy's prefix. A request's path never reaches the file system.
//
// Scripts are served without their JSDoc and without lines that begin with two slashes. No JavaScript is parsed for that, so a string
// must not look like either. A value.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace weir {

/// Whether a path, with or without a query, is one of the above or belongs to the manual.
bool is_page_path(std::string_view path);

class PageFiles {
 public:
  struct File {
    std::string_view bytes;  // borrowed from the PageFiles
    std::string_view type;
    bool immutable = false;
  };

  static PageFiles embedded();
  /// For developers of the page. Throws if the folder cannot be read.
  static PageFiles of_folder(const std::filesystem::path& folder);

  const std::string& hash() const { return hash_; }
  std::optional<File> find(std::string_view path) const;

 private:
  using Files = std::map<std::string, std::string, std::less<>>;
  explicit PageFiles(Files files);

  Files files_;
  std::string hash_;
};

}  // namespace weir
