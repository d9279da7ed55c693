#include <weir/operators/onnx_session.hpp>

#include <algorithm>
#include <limits>

#include <weir/base/mapped.hpp>
#include <weir/base/result.hpp>

namespace weir::onnx {
namespace {

constexpr const char* kNoFolder = "/dev/null/weights";  // a path under which no file can exist

Element element_of(int number) {
  const auto element = static_cast<Element>(number);
  return kind_of(element) ? element : Element::Other;
}

bool holds(Object type, Container container) {
  return Runtime::get().ask<int>(kGetOnnxTypeFromTypeInfo, type) == static_cast<int>(container);
}

Element element_of_tensor(Object type) {
  const Runtime& runtime = Runtime::get();
  if (!holds(type, Container::Tensor)) return Element::Other;
  return element_of(runtime.ask<int>(kGetTensorElementType, runtime.ask<Object>(kCastTypeInfoToTensorInfo, type)));
}

Port port_of(char* name, Object type) {
  const Runtime& runtime = Runtime::get();
  Port port{name};
  runtime.call(kAllocatorFree, runtime.allocator(), name);
  if (holds(type, Container::Tensor)) {
    const auto tensor = runtime.ask<Object>(kCastTypeInfoToTensorInfo, type);
    port.form = Port::Form::Tensor;
    port.element = element_of_tensor(type);
    port.shape.resize(runtime.ask<std::size_t>(kGetDimensionsCount, tensor));
    runtime.call(kGetDimensions, tensor, port.shape.data(), port.shape.size());
  } else if (holds(type, Container::Sequence)) {
    const Owned part = runtime.make(Release::TypeInfo, kGetSequenceElementType, runtime.ask<Object>(kCastTypeInfoToSequenceTypeInfo, type));
    port.form = Port::Form::Tensors;
    port.element = element_of_tensor(part.get());
    if (holds(part.get(), Container::Map)) {
      const auto map = runtime.ask<Object>(kCastTypeInfoToMapTypeInfo, part.get());
      port.form = Port::Form::Maps;
      port.key = element_of(runtime.ask<int>(kGetMapKeyType, map));
      port.element = element_of_tensor(runtime.make(Release::TypeInfo, kGetMapValueType, map).get());
    }
  }
  return port;
}

Owned open_session(std::string_view bytes) {
  const Runtime& runtime = Runtime::get();
  const Owned options = runtime.make(Release::SessionOptions, kCreateSessionOptions);
  runtime.call(kSetIntraOpNumThreads, options.get(), 1);
  runtime.call(kSetInterOpNumThreads, options.get(), 1);
  runtime.call(kSetSessionLogSeverityLevel, options.get(), kLogOnlyFatal);
  // Weights in other files would be looked for in the working directory, and no checkpoint would hold them.
  runtime.call(kAddSessionConfigEntry, options.get(), "session.model_external_initializers_file_folder_path", kNoFolder);
  try {
    return runtime.make(Release::Session, kCreateSessionFromArray, runtime.environment(), bytes.data(), bytes.size(), options.get());
  } catch (const Failure& failure) {
    const std::string_view why = failure.what();
    if (why.find(kNoFolder) != std::string_view::npos || why.find("External data") != std::string_view::npos)
      throw Failure("its weights are in another file; merge them into one file with onnx.save(onnx.load(path), path)");
    throw Failure("it is damaged, not an ONNX model, or too new for the library; " + std::string(why));
  }
}

/// Calls visit(T*) with the numbers of a tensor.
template <class Visit>
void with_numbers(Object tensor, Element element, Visit visit) {
  void* data = Runtime::get().ask<void*>(kGetTensorMutableData, tensor);
  switch (element) {
    case Element::Float: return visit(static_cast<float*>(data));
    case Element::Double: return visit(static_cast<double*>(data));
    case Element::Bool: return visit(static_cast<bool*>(data));
    case Element::UInt8: return visit(static_cast<std::uint8_t*>(data));
    case Element::Int8: return visit(static_cast<std::int8_t*>(data));
    case Element::UInt16: return visit(static_cast<std::uint16_t*>(data));
    case Element::Int16: return visit(static_cast<std::int16_t*>(data));
    case Element::UInt32: return visit(static_cast<std::uint32_t*>(data));
    case Element::Int32: return visit(static_cast<std::int32_t*>(data));
    case Element::Int64: return visit(static_cast<std::int64_t*>(data));
    default: WEIR_CHECK(false, "a tensor is not numeric");
  }
}

}  // namespace

std::size_t Port::fixed_width() const {
  std::size_t width = 1;
  for (std::size_t i = 1; i < shape.size(); ++i) {
    if (shape[i] >= 0 && __builtin_mul_overflow(width, shape[i], &width)) throw Failure("the size of '" + name + "' is too large");
  }
  return width;
}

std::size_t Port::open_sizes() const {
  return shape.empty() ? 1 : static_cast<std::size_t>(std::count_if(shape.begin() + 1, shape.end(), [](auto size) { return size < 0; }));
}

std::optional<ModelColumn::Kind> kind_of(Element element) {
  if (element == Element::Float || element == Element::Double) return ModelColumn::Kind::Real;
  if (element == Element::String) return ModelColumn::Kind::Text;
  if ((element >= Element::UInt8 && element <= Element::Bool) || element == Element::UInt32) return ModelColumn::Kind::Integer;
  return std::nullopt;
}

Session::Session(std::string_view bytes) : session_(open_session(bytes)) {
  const Runtime& runtime = Runtime::get();
  const auto ports = [&](auto count, auto name, auto type) {
    std::vector<Port> all(runtime.ask<std::size_t>(count, session_.get()));
    for (std::size_t i = 0; i < all.size(); ++i) {
      const Owned info = runtime.make(Release::TypeInfo, type, session_.get(), i);
      all[i] = port_of(runtime.ask<char*>(name, session_.get(), i, runtime.allocator()), info.get());
    }
    return all;
  };
  inputs_ = ports(kSessionGetInputCount, kSessionGetInputName, kSessionGetInputTypeInfo);
  outputs_ = ports(kSessionGetOutputCount, kSessionGetOutputName, kSessionGetOutputTypeInfo);
}

std::vector<Owned> Session::run(const std::vector<Owned>& values, const std::vector<std::size_t>& wanted) const {
  const Runtime& runtime = Runtime::get();
  const auto input_names = mapped(inputs_, [](const Port& port) { return port.name.c_str(); });
  const auto given = mapped(values, [](const Owned& value) { return value.get(); });
  const auto output_names = mapped(wanted, [&](std::size_t output) { return outputs_[output].name.c_str(); });
  std::vector<Object> made(wanted.size());
  runtime.call(kRun, session_.get(), nullptr, input_names.data(), given.data(), given.size(), output_names.data(), made.size(),
               made.data());
  return mapped(made, [&](Object value) { return runtime.own(Release::Value, value); });
}

Owned make_tensor(const Port& port, std::span<const std::int64_t> shape, const ModelValues& values) {
  const Runtime& runtime = Runtime::get();
  Owned tensor = runtime.make(Release::Value, kCreateTensorAsOrtValue, runtime.allocator(), shape.data(), shape.size(),
                              static_cast<int>(port.element));
  if (port.element == Element::String) {
    const auto texts = mapped(values.texts, [](const std::string& text) { return text.c_str(); });
    runtime.call(kFillStringTensor, tensor.get(), texts.data(), texts.size());
    return tensor;
  }
  with_numbers(tensor.get(), port.element, [&]<class T>(T* to) {
    if constexpr (std::is_floating_point_v<T>) {
      for (const double value : values.reals) *to++ = static_cast<T>(value);
    } else {
      for (const std::int64_t value : values.integers) {
        if (value < std::int64_t{std::numeric_limits<T>::min()} || value > std::int64_t{std::numeric_limits<T>::max()})
          throw Failure("the type of the model's input '" + port.name + "' cannot hold " + std::to_string(value));
        *to++ = static_cast<T>(value);
      }
    }
  });
  return tensor;
}

void read_tensor(Object tensor, Element element, ModelValues& to) {
  const Runtime& runtime = Runtime::get();
  const Owned info = runtime.make(Release::TensorInfo, kGetTensorTypeAndShape, tensor);
  if (element_of(runtime.ask<int>(kGetTensorElementType, info.get())) != element)
    throw Failure("an output of the model does not have its declared type");
  const auto count = runtime.ask<std::size_t>(kGetTensorShapeElementCount, info.get());
  if (element == Element::String) {
    for (std::size_t i = 0; i < count; ++i) {
      std::string& text = to.texts.emplace_back(runtime.ask<std::size_t>(kGetStringTensorElementLength, tensor, i), '\0');
      runtime.call(kGetStringTensorElement, tensor, text.size(), i, text.data());
    }
    return;
  }
  with_numbers(tensor, element, [&]<class T>(const T* from) {
    if constexpr (std::is_floating_point_v<T>) to.reals.insert(to.reals.end(), from, from + count);
    else to.integers.insert(to.integers.end(), from, from + count);
  });
}

std::size_t part_count(Object value) { return Runtime::get().ask<std::size_t>(kGetValueCount, value); }

Owned part_of(Object value, std::size_t number) {
  const Runtime& runtime = Runtime::get();
  return runtime.make(Release::Value, kGetValue, value, static_cast<int>(number), runtime.allocator());
}

}  // namespace weir::onnx
