// NaN is not equal to itself, so a table that compared keys with == would make a new entry for each record whose key holds one. As keys,
// all NaNs are one value, as in SQL's GROUP BY, however deep in the key they lie. Keys without floating-point numbers pay nothing for it.
#pragma once

#include <map>
#include <string>
#include <type_traits>

#include <weir/record/short_strings.hpp>
#include <weir/state/state_key.hpp>

namespace weir {

namespace detail {

/// Whether a value of the type may hold a floating-point number.
template <class T>
constexpr bool has_reals() {
  if constexpr (NamedRecord<T>) {
    return []<class... F>(const std::tuple<F...>*) {
      return (has_reals<typename F::type>() || ...);
    }(static_cast<const decltype(fields_of<T>())*>(nullptr));
  } else if constexpr (NamedVariant<T>) {
    return has_reals<typename Alternatives<T>::Optionals>();
  } else if constexpr (IsOptional<T>::value || IsVector<T>::value || IsMap<T>::value) {
    return has_reals<std::remove_const_t<typename T::value_type>>();
  } else if constexpr (IsTuple<T>::value) {
    return []<std::size_t... I>(std::index_sequence<I...>) {
      return (has_reals<std::remove_const_t<std::tuple_element_t<I, T>>>() || ...);
    }(std::make_index_sequence<std::tuple_size_v<T>>());
  } else if constexpr (Converted<T>) {
    return has_reals<Encoded<T>>();
  } else {
    return std::is_floating_point_v<T>;
  }
}

template <class T>
bool holds_nan(const T& value) {
  if constexpr (!has_reals<T>()) {
    return false;
  } else if constexpr (std::is_floating_point_v<T>) {
    return __builtin_isnan(value);
  } else if constexpr (IsOptional<T>::value) {
    return value && holds_nan(*value);
  } else if constexpr (NamedVariant<T>) {
    return holds_nan(Alternatives<T>::optionals(value));
  } else if constexpr (IsTuple<T>::value) {
    return std::apply([](const auto&... part) { return (holds_nan(part) || ...); }, value);
  } else if constexpr (NamedRecord<T>) {
    return std::apply([&](const auto&... field) { return (holds_nan(value.*field.member) || ...); }, fields_of<T>());
  } else if constexpr (Converted<T>) {
    return holds_nan(Conversion<T>::encode(value));
  } else {
    for (const auto& element : value) {
      if (holds_nan(element)) return true;
    }
    return false;
  }
}

template <class K>
std::string key_bytes(const K& key) {
  std::string bytes;
  append_key(bytes, key);
  return bytes;
}

}  // namespace detail

/// Like ==, but also true for keys that differ only in the sign or payload of a NaN.
template <class K>
bool keys_equal(const K& a, const K& b) {
  if constexpr (std::is_same_v<K, std::string>) return strings_equal(a, b);
  else if constexpr (!detail::has_reals<K>()) return a == b;
  else if constexpr (std::is_floating_point_v<K>) return a == b || (detail::holds_nan(a) && detail::holds_nan(b));
  else return a == b || (detail::holds_nan(a) && detail::key_bytes(a) == detail::key_bytes(b));
}

/// Like <, but keys that contain a NaN sort after all others.
template <class K>
bool key_before(const K& a, const K& b) {
  if constexpr (detail::has_reals<K>()) {
    if (detail::holds_nan(a)) return detail::holds_nan(b) && detail::key_bytes(a) < detail::key_bytes(b);
    if (detail::holds_nan(b)) return true;
  }
  return a < b;
}

namespace detail {

struct KeyBefore {
  template <class K>
  bool operator()(const K& a, const K& b) const {
    return key_before(a, b);
  }
};

template <class K, class V>
struct RealKeyMap : std::map<K, V, KeyBefore> {
  /// Omits the keys that contain a NaN, which a plain std::map cannot order.
  operator std::map<K, V>() const {
    std::map<K, V> plain;
    for (const auto& entry : *this) {
      if (!holds_nan(entry.first)) plain.insert(plain.end(), entry);
    }
    return plain;
  }
  friend bool operator==(const RealKeyMap& a, const std::map<K, V>& b) { return a.size() == b.size() && std::map<K, V>(a) == b; }
};

}  // namespace detail

/// A std::map in the order of key_before(). Where keys hold no floating-point numbers it is std::map<K, V>; otherwise it converts to that.
template <class K, class V>
using KeyMap = std::conditional_t<detail::has_reals<K>(), detail::RealKeyMap<K, V>, std::map<K, V>>;

/// True if the key never matches in a join, like SQL's NULL: the key, or a part of a composite key, is an empty optional or NaN.
template <class K>
bool joins_nothing(const K& key) {
  if constexpr (detail::IsOptional<K>::value) {
    return !key || joins_nothing(*key);
  } else if constexpr (NamedVariant<K>) {
    bool is_null = true;
    Alternatives<K>::visit(key, [&](const auto& held) { is_null = joins_nothing(held); });
    return is_null;
  } else if constexpr (detail::IsTuple<K>::value) {
    return std::apply([](const auto&... part) { return (joins_nothing(part) || ...); }, key);
  } else if constexpr (NamedRecord<K>) {
    return std::apply([&](const auto&... field) { return (joins_nothing(key.*field.member) || ...); }, fields_of<K>());
  } else {
    return detail::holds_nan(key);
  }
}

}  // namespace weir
