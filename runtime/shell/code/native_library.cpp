#include <weir/shell/native_library.hpp>

#include <fstream>
#include <mutex>

#include <dlfcn.h>
#include <sys/mman.h>

#include <weir/base/descriptor.hpp>
#include <weir/node/bundle.hpp>
#include <weir/node/sha256.hpp>

namespace weir::shell {
namespace {

struct NativeLibrary {
  Descriptor file;  // stays open, since the loader knows the library by this descriptor's path
  std::optional<rows::NativeFunctions> functions = {};
};

}  // namespace

const rows::NativeFunctions& load_native_library(const std::string& path, std::string_view contents) {
  const std::string not_functions = path + " is not a library of SQL functions; build it with WEIR_SQL_FUNCTIONS and weir_add_functions()";
  const Result<BundleMark> mark = find_bundle_mark(contents);
  if (!mark) throw PermanentFailure(not_functions);
  if (const auto fits = check_bundle_mark(*mark, own_bundle_mark(mark->job)); !fits)
    throw PermanentFailure(fits.error().with_context(path + ": "));

  static std::mutex mutex;
  static auto* const loaded = new std::map<std::string, NativeLibrary>;  // never destroyed: the libraries' own statics go first
  const std::lock_guard lock(mutex);
  Sha256 digest;
  digest.add(contents);
  const auto [entry, is_new] = loaded->try_emplace(digest.text());
  NativeLibrary& library = entry->second;
  if (library.functions) return *library.functions;
  if (is_new) library.file = Descriptor(::memfd_create(mark->job.substr(0, 64).c_str(), MFD_CLOEXEC));
  const std::string file = "/proc/self/fd/" + std::to_string(library.file.get());
  if (is_new && !(std::ofstream(file, std::ios::binary) << contents).flush()) {
    const std::string reason = std::strerror(errno);
    loaded->erase(entry);
    throw PermanentFailure("cannot copy " + path + " into memory: " + reason);
  }
  void* const code = ::dlopen(file.c_str(), RTLD_NOW | RTLD_LOCAL | RTLD_NODELETE);
  if (code == nullptr) throw PermanentFailure("cannot load " + path + ": " + ::dlerror());
  const auto define = reinterpret_cast<void (*)(rows::NativeFunctions&)>(::dlsym(code, "weir_sql_functions"));
  if (define == nullptr) throw PermanentFailure(not_functions);
  rows::NativeFunctions functions;
  define(functions);
  return library.functions.emplace(std::move(functions));
}

}  // namespace weir::shell
