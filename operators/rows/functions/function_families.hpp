// The function tables that named_functions() concatenates, and the templates with which their entries are written.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>

#include <weir/rows/each_row.hpp>
#include <weir/rows/function.hpp>

namespace weir::rows {

std::span<const Function> number_functions();
std::span<const Function> text_functions();
std::span<const Function> text_search_functions();
std::span<const Function> pattern_functions();
std::span<const Function> encoding_functions();
std::span<const Function> time_functions();
std::span<const Function> time_text_functions();
std::span<const Function> json_functions();
std::span<const Function> collection_functions();

namespace family {

/// The longest string that a function may build, since REPEAT could turn one small row into gigabytes.
inline constexpr std::size_t kMostBuiltBytes = 64 << 20;

/// Throws ValueError above kMostBuiltBytes.
inline void check_size(std::size_t bytes) {
  if (bytes > kMostBuiltBytes) [[unlikely]]
    throw ValueError("the result would be longer than 64 MiB");
}

/// Returns a string of `size` bytes, which fill(char*) writes in place.
template <class Fill>
Text filled_text(std::size_t size, const Fill& fill) {
  if (char* const room = size > Text::kInside ? Text::room(size) : nullptr) {
    fill(room);
    return Text::written(room, size);
  }
  if (size <= Text::kInside) {
    char few[16] = {};
    fill(few);
    return Text::inside(few, static_cast<std::uint32_t>(size));
  }
  std::string many(size, '\0');
  fill(many.data());
  return many;
}

/// Adds a constant for an argument that was left out.
Call& default_text(Call& call, std::size_t index, std::string_view value);
Call& default_integer(Call& call, std::size_t index, std::int64_t value);

/// Returns the value of an argument that is a non-NULL constant.
std::optional<std::string_view> constant_text(const Expression& call, std::size_t index);

/// Returns the call with a nullable type, regardless of the arguments.
inline Expression or_null(Call& call, TypeId type) { return call.returns_exactly(DataType::of(type).or_null()); }

/// For Function::bind: a call of exactly these arguments.
template <TypeId Result, TypeId... Arguments>
Expression gives(Call& call) {
  return call.takes({Arguments...}).returns(Result);
}
template <TypeId Result, TypeId... Arguments>
Expression may_give(Call& call) {
  return or_null(call.takes({Arguments...}), Result);
}

/// The entry type that corresponds to a C++ parameter or result type.
template <class T>
struct EntryOf
    : std::conditional<std::is_convertible_v<T, std::string_view>, Text, std::conditional_t<std::is_same_v<T, bool>, std::uint8_t, T>> {};
template <class T>
struct EntryOf<std::optional<T>> : EntryOf<T> {};
template <class T>
using Entry = typename EntryOf<std::remove_cvref_t<T>>::type;

template <class Result, class... Parameters>
KernelPtr kernel_calling(Result (*function)(Parameters...)) {
  return each_row<Entry<Result>, Entry<Parameters>...>(function);
}

/// A function whose first parameter is a buffer appends its text there, and returns false for NULL.
template <class... Parameters>
KernelPtr kernel_calling(bool (*function)(std::string&, Parameters...)) {
  return each_row<Text, Entry<Parameters>...>([function, buffer = std::string()](const Entry<Parameters>&... values) mutable {
    buffer.clear();
    return function(buffer, values...) ? std::optional<Text>(buffer) : std::nullopt;
  });
}

/// For Function::kernel: calls a plain function for each row. Functions of one signature share their loop.
template <auto Plain>
KernelPtr by_row(const Expression& /*call*/) {
  return kernel_calling(Plain);
}

/// For Function::kernel: a stateless function of whole columns.
template <Vector (*Run)(const Operands&)>
KernelPtr by_batch(const Expression& /*call*/) {
  return kernel_of(Run);
}

/// For Function::kernel: a kernel class that is constructed from the call.
template <class SomeKernel>
KernelPtr by_class(const Expression& call) {
  return std::make_unique<SomeKernel>(call);
}

/// Calls visit(row) for the rows that are needed, and skip() for the others. A ValueError fails the job with the values of its row.
template <class Visit, class Skip>
void for_rows(const Operands& in, const Visit& visit, const Skip& skip) {
  std::size_t row = 0;
  try {
    for (; row < in.size(); ++row) {
      if (in.skips(row)) skip();
      else visit(row);
    }
  } catch (const ValueError& error) {
    in.fail(row, error.state(), error.what());
  }
}

/// Builds the result by calling add(out, row), which must append one entry, for each row that is needed.
template <class Add>
Vector built_by_row(const Operands& in, const Add& add) {
  Vector out(in.call().type());
  out.reserve(in.size());
  for_rows(in, [&](std::size_t row) { add(out, row); }, [&] { out.push_null(); });
  return out;
}

}  // namespace family
}  // namespace weir::rows
