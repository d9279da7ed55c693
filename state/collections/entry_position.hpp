// The store orders entries by their bytes, so an entry of a large list or map needs a position whose bytes sort like its number or key.
//
//   position := value | 0 value | 1 key-bytes         the last two if the key may hold a NaN, which sorts last (key_comparison.hpp)
//   value    := integer | real | text | integer integer | 0 | 1 value | (1 value)* 0 | value*      a decimal, optional, vector and tuple
//   integer  := 0x80 + n or 0x7f - n, n bytes         by its sign; big-endian, without the leading bytes that only repeat the sign
//   real     := 8 bytes                               a double, with the sign bit flipped, or all bits if it is negative
//   text     := (byte | 0 0xff)* 0 0
//
// No position is a prefix of another, and widening a key's type keeps its position. Positions are part of the checkpoint format.
#pragma once

#include <string>
#include <string_view>
#include <type_traits>

#include <weir/state/key_comparison.hpp>

namespace weir {
namespace detail {

void append_ordered_integer(std::string& bytes, Int128 number);
void append_ordered_real(std::string& bytes, double number);
void append_ordered_text(std::string& bytes, std::string_view text);
void append_ordered_decimal(std::string& bytes, Scaled number);

template <class T>
concept HasOrderingFunction = requires(T value) { operator<(value, value); } || requires(T value) { operator<=>(value, value); };

template <class T>
void append_ordered(std::string& bytes, const T& value) {
  if constexpr (TextType<T>) {
    append_ordered_text(bytes, value);
  } else if constexpr (std::is_floating_point_v<T>) {
    append_ordered_real(bytes, value);
  } else if constexpr (kIsDecimal<T>) {
    append_ordered_decimal(bytes, scaled(value));
  } else if constexpr (std::is_same_v<T, Date>) {
    append_ordered_integer(bytes, value.days);
  } else if constexpr (std::is_same_v<T, TimeOfDay>) {
    append_ordered_integer(bytes, value.nanos);
  } else if constexpr (std::is_same_v<T, Timestamp>) {
    append_ordered_integer(bytes, value.nanos());
  } else if constexpr (IsOptional<T>::value) {
    bytes += value ? '\1' : '\0';
    if (value) detail::append_ordered(bytes, *value);
  } else if constexpr (IsVector<T>::value) {
    for (const auto& element : value) detail::append_ordered<typename T::value_type>(bytes += '\1', element);
    bytes += '\0';
  } else if constexpr (IsTuple<T>::value) {
    std::apply([&](const auto&... part) { (detail::append_ordered(bytes, part), ...); }, value);
  } else {
    append_ordered_integer(bytes, Scalar<T>::number(value));
  }
}

}  // namespace detail

/// False if the order of the type is not known to Weir. A struct's operator< may compare any of its fields, in any way.
template <class T>
constexpr bool has_position() {
  if constexpr (detail::IsOptional<T>::value || detail::IsVector<T>::value) {
    return has_position<typename T::value_type>();
  } else if constexpr (detail::IsTuple<T>::value) {
    return []<std::size_t... I>(std::index_sequence<I...>) {
      return (has_position<std::tuple_element_t<I, T>>() && ...);
    }(std::make_index_sequence<std::tuple_size_v<T>>());
  } else if constexpr (std::is_enum_v<T>) {
    return !detail::HasOrderingFunction<T>;
  } else {
    return std::is_arithmetic_v<T> || LogicalType<T> || std::is_same_v<T, std::string> || std::is_same_v<T, Text> ||
           std::is_same_v<T, EventTime> || std::is_same_v<T, Duration>;
  }
}

/// Positions compare as key_before() compares their keys. The result is empty unless has_position<K>().
template <class K>
std::string position_of(const K& key) {
  std::string position;
  if constexpr (has_position<K>()) {
    if (detail::holds_nan(key)) return '\1' + detail::key_bytes(key);
    if constexpr (detail::has_reals<K>()) position += '\0';
    detail::append_ordered(position, key);
  }
  return position;
}

/// Returns the number of the list element with this position.
std::uint64_t number_at(std::string_view position);

}  // namespace weir
