// Weir is built without the libraries that run models, and opens one when a job first needs it. Their makers publish them in Python
// wheels, though they need no Python, so the search goes:
//
//   1. the file, or the folder with the file, that the library's environment variable names; if that is set, nothing else
//   2. the wheel in $VIRTUAL_ENV, in the prefix of each folder of $PATH, and in ~/.local
//   3. the system's libraries, by the dynamic loader
//
// A library stays loaded until the process ends. Any thread.
#pragma once

#include <string>
#include <string_view>

namespace weir {

class ModelLibrary {
 public:
  struct Names {
    std::string_view title;     // "ONNX Runtime"
    std::string_view variable;  // of the environment
    std::string_view wheel;     // as pip knows it
    std::string_view folder;    // within site-packages
    std::string_view file;      // without a version behind it
    std::string_view soname;
  };

  /// Throws Failure, which says what to install.
  explicit ModelLibrary(const Names& names);

  const std::string& path() const { return path_; }

  /// Throws Failure when the library has no such function.
  template <class Signature>
  Signature* function(const char* name) const {
    return reinterpret_cast<Signature*>(symbol(name));
  }

 private:
  void* symbol(const char* name) const;

  std::string path_;
  std::string advice_;
  void* handle_ = nullptr;
};

}  // namespace weir
