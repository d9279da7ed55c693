#include <weir/operators/onnx_runtime.hpp>

#include <algorithm>
#include <cstdlib>
#include <string>

#include <weir/base/result.hpp>
#include <weir/operators/model_library.hpp>

namespace weir::onnx {
namespace {

constexpr std::uint32_t kInterfaceVersion = 11;  // of release 1.11, whose table has all that is called
constexpr std::size_t kGetErrorMessage = 2;

/// OrtApiBase.
struct Entrance {
  const void* (*table)(std::uint32_t version);
  const char* (*version)();
};

}  // namespace

const Runtime& Runtime::get() {
  static const Runtime runtime;
  return runtime;
}

Runtime::Runtime() {
  // The makers' builds report to Microsoft as soon as they start, and only this keeps them from it.
  ::setenv("ORT_DISABLE_TELEMETRY", "1", 1);
  const ModelLibrary library({.title = "ONNX Runtime",
                              .variable = "WEIR_ONNXRUNTIME_LIBRARY",
                              .wheel = "onnxruntime",
                              .folder = "onnxruntime/capi",
                              .file = "libonnxruntime.so",
                              .soname = "libonnxruntime.so.1"});
  const Entrance* entrance = library.function<const Entrance*()>("OrtGetApiBase")();
  version_ = entrance->version();
  table_ = static_cast<const AnyFunction*>(entrance->table(kInterfaceVersion));
  if (table_ == nullptr) throw Failure(library.path() + " is ONNX Runtime " + version_ + "; Weir needs 1.11 or later");
  environment_ = ask<Object>(kCreateEnv, kLogOnlyFatal, "weir");
  call(kDisableTelemetryEvents, environment_);
  allocator_ = ask<Object>(kGetAllocatorWithDefaultOptions);
}

void Runtime::check(Object status) const {
  if (status == nullptr) return;
  const Owned owned = own(Release::Status, status);
  std::string message = reinterpret_cast<const char* (*)(Object)>(table_[kGetErrorMessage])(status);
  std::ranges::replace(message, '\n', ' ');
  message.erase(message.find_last_not_of(' ') + 1);
  throw Failure("ONNX Runtime " + std::string(version_) + " says: " + message);
}

}  // namespace weir::onnx
