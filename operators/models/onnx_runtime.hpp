// The part of ONNX Runtime's C interface that Weir calls. The library exports a function table to which releases only append, so a caller
// needs only a function's index and parameters, and the build needs no header of the library. Both follow `struct OrtApi` in
// onnxruntime_c_api.h. The library's objects are opaque here, and its enums are ints.
//
// Any thread. Calls throw Failure with the library's message.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>

namespace weir::onnx {

/// A function of the table that returns a status.
template <class... Parameters>
struct Call {
  std::size_t place;
};

using Object = void*;
using Texts = const char* const*;

inline constexpr Call<int, const char*, Object*> kCreateEnv{3};
inline constexpr Call<Object> kDisableTelemetryEvents{6};
inline constexpr Call<Object, const void*, std::size_t, Object, Object*> kCreateSessionFromArray{8};
inline constexpr Call<Object, Object, Texts, const Object*, std::size_t, Texts, std::size_t, Object*> kRun{9};
inline constexpr Call<Object*> kCreateSessionOptions{10};
inline constexpr Call<Object, int> kSetSessionLogSeverityLevel{22};
inline constexpr Call<Object, int> kSetIntraOpNumThreads{24};
inline constexpr Call<Object, int> kSetInterOpNumThreads{25};
inline constexpr Call<Object, std::size_t*> kSessionGetInputCount{30};
inline constexpr Call<Object, std::size_t*> kSessionGetOutputCount{31};
inline constexpr Call<Object, std::size_t, Object*> kSessionGetInputTypeInfo{33};
inline constexpr Call<Object, std::size_t, Object*> kSessionGetOutputTypeInfo{34};
inline constexpr Call<Object, std::size_t, Object, char**> kSessionGetInputName{36};
inline constexpr Call<Object, std::size_t, Object, char**> kSessionGetOutputName{37};
inline constexpr Call<Object, const std::int64_t*, std::size_t, int, Object*> kCreateTensorAsOrtValue{48};
inline constexpr Call<Object, void**> kGetTensorMutableData{51};
inline constexpr Call<Object, Texts, std::size_t> kFillStringTensor{52};
inline constexpr Call<Object, Object*> kCastTypeInfoToTensorInfo{55};
inline constexpr Call<Object, int*> kGetOnnxTypeFromTypeInfo{56};
inline constexpr Call<Object, int*> kGetTensorElementType{60};
inline constexpr Call<Object, std::size_t*> kGetDimensionsCount{61};
inline constexpr Call<Object, std::int64_t*, std::size_t> kGetDimensions{62};
inline constexpr Call<Object, std::size_t*> kGetTensorShapeElementCount{64};
inline constexpr Call<Object, Object*> kGetTensorTypeAndShape{65};
inline constexpr Call<Object, void*> kAllocatorFree{76};
inline constexpr Call<Object*> kGetAllocatorWithDefaultOptions{78};
inline constexpr Call<Object, int, Object, Object*> kGetValue{80};
inline constexpr Call<Object, std::size_t*> kGetValueCount{81};
inline constexpr Call<Object, Object*> kCastTypeInfoToMapTypeInfo{103};
inline constexpr Call<Object, Object*> kCastTypeInfoToSequenceTypeInfo{104};
inline constexpr Call<Object, int*> kGetMapKeyType{105};
inline constexpr Call<Object, Object*> kGetMapValueType{106};
inline constexpr Call<Object, Object*> kGetSequenceElementType{107};
inline constexpr Call<Object, std::size_t, std::size_t*> kGetStringTensorElementLength{127};
inline constexpr Call<Object, std::size_t, std::size_t, void*> kGetStringTensorElement{128};
inline constexpr Call<Object, const char*, const char*> kAddSessionConfigEntry{130};

/// The table indexes of the functions that free objects.
enum class Release : std::uint8_t { Status = 93, Session = 95, Value = 96, TypeInfo = 98, TensorInfo = 99, SessionOptions = 100 };

/// ONNXType.
enum class Container : std::uint8_t { Tensor = 1, Sequence = 2, Map = 3 };

/// The values of ONNXTensorElementDataType that columns can hold.
enum class Element : std::uint8_t {
  Other = 0,
  Float = 1,
  UInt8 = 2,
  Int8 = 3,
  UInt16 = 4,
  Int16 = 5,
  Int32 = 6,
  Int64 = 7,
  String = 8,
  Bool = 9,
  Double = 11,
  UInt32 = 12,
};

using Owned = std::unique_ptr<void, void (*)(void*)>;

class Runtime {
 public:
  /// Loads the library at the first call that finds it.
  static const Runtime& get();

  template <class... Parameters, class... Arguments>
  void call(Call<Parameters...> function, Arguments... arguments) const {
    check(reinterpret_cast<Object (*)(Parameters...)>(table_[function.place])(arguments...));
  }
  /// Calls a function whose last parameter receives its result, and returns that result.
  template <class Result, class Function, class... Arguments>
  Result ask(Function function, Arguments... arguments) const {
    Result result{};
    call(function, arguments..., &result);
    return result;
  }
  /// Like ask(), for a result that the caller must free.
  template <class Function, class... Arguments>
  Owned make(Release release, Function function, Arguments... arguments) const {
    return own(release, ask<Object>(function, arguments...));
  }
  Owned own(Release release, Object object) const {
    return {object, reinterpret_cast<void (*)(void*)>(table_[static_cast<std::size_t>(release)])};
  }

  Object environment() const { return environment_; }
  Object allocator() const { return allocator_; }
  const char* version() const { return version_; }

 private:
  using AnyFunction = void (*)();

  Runtime();
  void check(Object status) const;

  const AnyFunction* table_ = nullptr;
  const char* version_ = nullptr;
  Object environment_ = nullptr;  // never freed, as the library is never closed
  Object allocator_ = nullptr;
};

/// The OrtLoggingLevel that logs only fatal errors. Other errors are returned as statuses.
inline constexpr int kLogOnlyFatal = 4;

}  // namespace weir::onnx
