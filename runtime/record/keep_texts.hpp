// A Text shares a chunk with others, which lives as long as one of them does. Whoever keeps a record for long, as state does, gives its
// texts characters of their own first:
//
//   keep_texts(value);     nothing is done, or compiled, for types without a Text
#pragma once

#include <iterator>

#include <weir/record/record.hpp>

namespace weir {

/// Whether a value of the type may hold a Text.
template <class T>
constexpr bool has_texts() {
  if constexpr (std::is_same_v<T, Text>) {
    return true;
  } else if constexpr (NamedRecord<T>) {
    return std::apply([](const auto&... field) { return (has_texts<typename std::decay_t<decltype(field)>::type>() || ...); },
                      fields_of<T>());
  } else if constexpr (NamedVariant<T>) {
    return has_texts<typename Alternatives<T>::Optionals>();
  } else if constexpr (detail::IsOptional<T>::value || detail::IsVector<T>::value) {
    return has_texts<typename T::value_type>();
  } else if constexpr (detail::IsMap<T>::value) {
    return has_texts<typename T::key_type>() || has_texts<typename T::mapped_type>();
  } else if constexpr (detail::IsTuple<T>::value) {
    return []<std::size_t... I>(std::index_sequence<I...>) { return (has_texts<std::tuple_element_t<I, T>>() || ...); }
    (std::make_index_sequence<std::tuple_size_v<T>>());
  } else if constexpr (detail::Converted<T>) {
    return has_texts<detail::Encoded<T>>();
  } else {
    return false;
  }
}

template <class T>
void keep_texts(T& value) {
  if constexpr (!has_texts<T>()) {
    return;
  } else if constexpr (std::is_same_v<T, Text>) {
    value.keep();
  } else if constexpr (NamedRecord<T>) {
    for_each_field<T>([&](const auto& field) { keep_texts(value.*field.member); });
  } else if constexpr (NamedVariant<T>) {
    Alternatives<T>::visit(value, [](auto& held) { keep_texts(held); });
  } else if constexpr (detail::IsOptional<T>::value) {
    if (value) keep_texts(*value);
  } else if constexpr (detail::IsVector<T>::value) {
    for (auto& element : value) keep_texts(element);
  } else if constexpr (detail::IsMap<T>::value) {
    for (auto at = value.begin(); at != value.end();) {
      const auto next = std::next(at);
      auto node = value.extract(at);
      keep_texts(node.key());
      keep_texts(node.mapped());
      value.insert(next, std::move(node));
      at = next;
    }
  } else if constexpr (detail::Converted<T>) {
    auto encoded = Conversion<T>::encode(value);
    keep_texts(encoded);
    value = Conversion<T>::decode(std::move(encoded));
  } else {
    std::apply([](auto&... part) { (keep_texts(part), ...); }, value);
  }
}

}  // namespace weir
