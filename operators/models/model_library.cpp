#include <weir/operators/model_library.hpp>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <sstream>
#include <vector>

#include <dlfcn.h>

#include <weir/base/confinement.hpp>
#include <weir/base/result.hpp>

namespace weir {
namespace {

using LibraryPath = std::filesystem::path;

std::string environment_text(std::string_view variable) {
  const char* value = std::getenv(std::string(variable).c_str());
  return value == nullptr ? "" : value;
}

/// Returns the entries of a folder whose names begin with `start`, sorted.
std::vector<LibraryPath> entries_from(const LibraryPath& folder, std::string_view start) {
  std::vector<LibraryPath> found;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(folder, error), end; !error && entry != end; entry.increment(error)) {
    if (entry->path().filename().string().starts_with(start)) found.push_back(entry->path());
  }
  std::ranges::sort(found);
  return found;
}

std::vector<LibraryPath> python_prefixes() {
  std::vector<LibraryPath> prefixes{environment_text("VIRTUAL_ENV")};
  std::istringstream folders(environment_text("PATH"));
  for (std::string folder; std::getline(folders, folder, ':');) prefixes.push_back((LibraryPath(folder) / "").parent_path().parent_path());
  prefixes.push_back(LibraryPath(environment_text(confinement() != nullptr ? kNodeHomeVariable : "HOME")) / ".local");
  std::erase_if(prefixes, [](const LibraryPath& prefix) { return !prefix.is_absolute(); });  // no code from the working directory
  return prefixes;
}

std::optional<std::string> library_of_wheel(const ModelLibrary::Names& names) {
  for (const LibraryPath& prefix : python_prefixes()) {
    for (const LibraryPath& python : entries_from(prefix / "lib", "python3")) {
      for (const char* packages : {"site-packages", "dist-packages"}) {
        const auto files = entries_from(python / packages / names.folder, names.file);
        if (!files.empty()) return files.front().string();
      }
    }
  }
  return std::nullopt;
}

}  // namespace

ModelLibrary::ModelLibrary(const Names& names) : path_(environment_text(names.variable)) {
  const std::string variable(names.variable);
  const std::string title(names.title);
  advice_ = "run `pip install " + std::string(names.wheel) +
            "` on this machine, and start Weir with that Python's bin folder in PATH, or with " + variable + " set to its site-packages/" +
            std::string(names.folder);
  const bool named = !path_.empty();
  run_unconfined([&] {
    if (!named) path_ = library_of_wheel(names).value_or(std::string(names.soname));
    else if (const auto files = entries_from(path_, names.file); !files.empty()) path_ = files.front().string();
    handle_ = ::dlopen(path_.c_str(), RTLD_NOW | RTLD_LOCAL);
    if (handle_ != nullptr) return;
    const std::string why = ::dlerror();
    if (named) throw Failure(title + " cannot be loaded from " + variable + " (" + why + "); " + advice_);
    throw Failure(title + (path_ == names.soname ? " is not installed (" : " cannot be loaded (") + why + "); " + advice_);
  });
}

void* ModelLibrary::symbol(const char* name) const {
  void* found = ::dlsym(handle_, name);
  if (found == nullptr) throw Failure(path_ + " is the wrong library, or too old: it has no function " + name + "; " + advice_);
  return found;
}

}  // namespace weir
