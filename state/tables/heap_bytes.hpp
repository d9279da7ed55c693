// Estimates the heap memory that a table's entries own, such as strings and lists, by sampling a few entries at a time. This is often most
// of a table's memory. Single-threaded.
#pragma once

#include <algorithm>
#include <cstdint>
#include <type_traits>

#include <weir/record/record.hpp>

namespace weir {

/// Estimates the heap memory that a value owns. For a collection, it extrapolates from one element.
template <class T>
std::size_t heap_bytes(const T& value) {
  if constexpr (std::is_trivially_copyable_v<T>) {  // NOLINT(bugprone-branch-clone): skips the traversal below
    return 0;
  } else if constexpr (requires { weir_heap_bytes(value); }) {  // built-in records with their own codec
    return weir_heap_bytes(value);
  } else if constexpr (TextType<T>) {
    constexpr std::size_t kInside = 15;  // the capacity of the small-string buffer
    std::size_t room = value.size();
    if constexpr (requires { value.capacity(); }) room = value.capacity();  // up to twice the size, after appends
    return room <= kInside ? 0 : room + sizeof(std::uint64_t);
  } else if constexpr (detail::IsOptional<T>::value) {
    return value ? heap_bytes(*value) : 0;
  } else if constexpr (NamedVariant<T>) {
    std::size_t bytes = 0;
    Alternatives<T>::visit(value, [&](const auto& held) { bytes = heap_bytes(held); });
    return bytes;
  } else if constexpr (detail::IsVector<T>::value) {
    using Element = typename T::value_type;
    return value.capacity() * sizeof(Element) + (value.empty() ? 0 : value.size() * heap_bytes<Element>(value[value.size() / 2]));
  } else if constexpr (requires { value.begin()->second; }) {
    constexpr std::size_t kNodeBytes = 4 * sizeof(void*);
    if (value.empty()) return 0;
    return value.size() * (kNodeBytes + sizeof(*value.begin()) + heap_bytes(value.begin()->first) + heap_bytes(value.begin()->second));
  } else if constexpr (detail::IsTuple<T>::value) {
    return std::apply([](const auto&... part) { return (std::size_t{0} + ... + heap_bytes(part)); }, value);
  } else if constexpr (NamedRecord<T>) {
    return std::apply([&](const auto&... field) { return (std::size_t{0} + ... + heap_bytes(value.*field.member)); }, fields_of<T>());
  } else if constexpr (detail::ConvertedContainer<T> && requires { value.size(); }) {
    return value.empty() ? 0 : value.size() * (2 * sizeof(void*) + sizeof(*value.begin()) + heap_bytes(*value.begin()));
  } else if constexpr (detail::Converted<T>) {
    return heap_bytes(Conversion<T>::encode(value));
  } else {
    return 0;
  }
}

/// The moving average of heap bytes per entry, over about the last thousand samples.
class HeapSample {
 public:
  /// Calls look(slot) for a few slots below `slots`. `look` must call add() if the slot holds an entry.
  template <class Look>
  void take(std::uint32_t slots, Look&& look) {
    for (std::uint32_t i = 0; i < kAtOnce && i < slots; ++i) look(static_cast<std::uint32_t>(((turn_ += kStride) >> 32) * slots >> 32));
  }
  /// `entries` is the table's size. A small table averages over fewer samples, so its mean adapts faster.
  void add(std::size_t bytes, std::size_t entries) {
    looks_ = std::min({looks_ + 1, entries + 1, kRemembered});
    mean_ += (static_cast<double>(bytes) - mean_) / static_cast<double>(looks_);
  }
  std::size_t mean_bytes() const { return static_cast<std::size_t>(mean_); }

 private:
  static constexpr std::uint32_t kAtOnce = 4;
  static constexpr std::size_t kRemembered = 1024;
  static constexpr std::uint64_t kStride = 0x9e3779b97f4a7c15;  // the golden ratio, whose multiples spread most evenly

  std::uint64_t turn_ = 0;
  std::size_t looks_ = 0;
  double mean_ = 0;
};

}  // namespace weir
