// The functions that a TableFolder of release 0.19 lacks.
#include <weir/base/mapped.hpp>
#include <weir/lake/library.hpp>

namespace weir {

std::vector<ListedFile> TableFolder::list_files(const std::string& folder, const std::string& prefix) {
  // A file of unknown age counts as new, so that no cleanup deletes it early.
  return mapped(list(folder, prefix), [](const std::string& name) { return ListedFile{name, 0, lake::now_ms()}; });
}

std::vector<std::string> TableFolder::list_folders(const std::string& /*folder*/) {
  throw PermanentFailure("cannot list the folders in " + location() + "; override TableFolder::list_folders");
}

void TableFolder::make_folder(const std::string& /*folder*/) {}
void TableFolder::remove_folder(const std::string& /*folder*/) {}

std::optional<std::uint64_t> TableFolder::size(const std::string& name) {
  const auto whole = read(name);
  return whole ? std::optional(whole->size()) : std::nullopt;
}

std::optional<std::string> TableFolder::read_range(const std::string& name, std::uint64_t offset, std::uint64_t bytes) {
  const auto whole = read(name);
  return whole ? std::optional(whole->substr(std::min(offset, whole->size()), bytes)) : std::nullopt;
}

std::optional<std::string> TableFolder::local_path(const std::string& /*name*/) const { return std::nullopt; }

}  // namespace weir
