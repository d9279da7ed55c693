// A type that Weir does not know becomes a record if it can be converted to one that Weir does know:
//
//   template <>
//   struct weir::Conversion<Uuid> {
//     static std::string encode(const Uuid& id);
//     static Uuid decode(std::string text);        // throws if the value is invalid
//   };
//
// Values keep their own type in memory. They are converted when they are stored, sent, hashed, parsed or printed, so equal values must
// have equal encodings. This header has the conversions of the standard containers, and chrono_conversion.hpp those of std::chrono.
#pragma once

#include <algorithm>
#include <array>
#include <concepts>
#include <cstdint>
#include <iterator>
#include <map>
#include <utility>
#include <vector>

#include <weir/record/text.hpp>

namespace weir {

template <class T>
struct Conversion {};

template <class T>
std::uint64_t hash_of(const T& value);

namespace detail {

template <class T>
concept Converted = requires(const T& value) { Conversion<T>::decode(Conversion<T>::encode(value)); };
template <class T>
using Encoded = std::decay_t<decltype(Conversion<T>::encode(std::declval<const T&>()))>;

/// Containers are recognized by their form, so that jobs need not include the headers of those that they do not use.
template <class T>
inline constexpr bool kIsOtherContainer = false;
template <template <class...> class C, class... A>
  requires requires(C<A...> container) { container.begin(), container.get_allocator(); }
inline constexpr bool kIsOtherContainer<C<A...>> = (std::same_as<A, typename C<A...>::allocator_type> || ...);

template <class T>
inline constexpr bool kIsBuiltInContainer = false;
template <class T>
inline constexpr bool kIsBuiltInContainer<std::vector<T>> = true;
template <class K, class V>
inline constexpr bool kIsBuiltInContainer<std::map<K, V>> = true;

template <class T>
concept ConvertedContainer =
    !kIsBuiltInContainer<T> && !TextType<T> && kIsOtherContainer<T> && !requires(const T* record) { weir_fields(record); };

/// A map becomes a list of pairs if its keys repeat, or if their operator< might not tell all of them apart.
template <class T>
auto empty_encoding() {
  if constexpr (requires { typename T::mapped_type; }) {
    using K = T::key_type;
    constexpr bool is_unique = requires(T map, K key) { map.at(key); };
    if constexpr (is_unique && (std::is_integral_v<K> || std::is_enum_v<K> || TextType<K>)) return std::map<K, typename T::mapped_type>();
    else return std::vector<std::pair<K, typename T::mapped_type>>();
  } else {
    return std::vector<typename T::value_type>();
  }
}

[[noreturn]] void refuse_array_size(std::size_t wanted, std::size_t found);

}  // namespace detail

template <detail::ConvertedContainer T>
struct Conversion<T> {
  using Encoding = decltype(detail::empty_encoding<T>());

  static Encoding encode(const T& container) {
    Encoding encoded(container.begin(), container.end());
    // Equal hash tables may list their elements in different orders.
    if constexpr (requires { container.hash_function(), encoded.capacity(); }) {
      using Element = Encoding::value_type;
      std::sort(encoded.begin(), encoded.end(), [](const Element& a, const Element& b) { return weir::hash_of(a) < weir::hash_of(b); });
    }
    return encoded;
  }
  static T decode(Encoding encoded) { return T(std::make_move_iterator(encoded.begin()), std::make_move_iterator(encoded.end())); }
};

template <class T, std::size_t N>
struct Conversion<std::array<T, N>> {
  static std::vector<T> encode(const std::array<T, N>& array) { return std::vector<T>(array.begin(), array.end()); }
  static std::array<T, N> decode(std::vector<T> elements) {
    if (elements.size() != N) detail::refuse_array_size(N, elements.size());
    std::array<T, N> array{};
    std::move(elements.begin(), elements.end(), array.begin());
    return array;
  }
};

}  // namespace weir
