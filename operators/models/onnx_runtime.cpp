#include <weir/operators/onnx_runtime.hpp>

#include <algorithm>
#include <cstdlib>
#include <string>

#include <weir/base/result.hpp>
#include <weir/operators/model_library.hpp>

namespace weir::onnx {
namespace {

constexpr std::uint32_t kInterfaceVersion = 11;  // release 1.11, which has all functions that Weir calls
constexpr std::size_t kGetErrorMessage = 2;

/// OrtApiBase.
struct ApiBase {
  const void* (*table)(std::uint32_t version);
  const char* (*version)();
};

}  // namespace

const Runtime& Runtime::get() {
  static const Runtime runtime;
  return runtime;
}

Runtime::Runtime() {
  // The official builds send telemetry to Microsoft on startup, and only this variable prevents it.
  ::setenv("ORT_DISABLE_TELEMETRY", "1", 1);
  const ModelLibrary library({.title = "ONNX Runtime",
                              .variable = "WEIR_ONNXRUNTIME_LIBRARY",
                              .wheel = "onnxruntime",
                              .folder = "onnxruntime/capi",
                              .file = "libonnxruntime.so",
                              .soname = "libonnxruntime.so.1"});
  const ApiBase* api_base = library.function<const ApiBase*()>("OrtGetApiBase")();
  version_ = api_base->version();
  table_ = static_cast<const AnyFunction*>(api_base->table(kInterfaceVersion));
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
  throw Failure("ONNX Runtime " + std::string(version_) + " reports: " + message);
}

}  // namespace weir::onnx
