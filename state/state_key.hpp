// The functions that users write declare their state without naming the type of the key: a struct that counts works
// for streams keyed by text and by number alike, and its open() can live in a .cpp. State handles therefore see a key as
// bytes, with the hash that decides its group; operators, which know the type, make one per record.
//
//   key bytes := integer, bool, enum, event time: 8 bytes | floating point: 8 bytes | text: length, bytes
//              | date, time of day: 8 bytes | timestamp: 16 bytes | decimal: units, 16 bytes, and scale, 1 byte
//              | optional: 1 byte, value? | list, map: length, elements | record, tuple: fields
//
// Equal keys have equal bytes, also after an integer or a decimal became wider. Any other change of the key's type
// changes the bytes; key_shape() tells such types apart, so that old state is refused instead of never found.
#pragma once

#include <cstdint>
#include <cstring>
#include <optional>
#include <string>

#include <weir/record/codec.hpp>

namespace weir {

/// A key of any type. A value.
struct StateKey {
  std::uint64_t group = 0;  // the key's hash, which decides its key group
  std::string bytes;

  friend bool operator==(const StateKey& a, const StateKey& b) { return a.bytes == b.bytes; }
};
WEIR_LAZY_RECORD(StateKey, group, bytes);

inline std::uint64_t group_hash(const StateKey& key) { return key.group; }

/// What of a key's schema its bytes depend on.
std::string key_shape(const Schema& schema);

/// Returns the path of a tuple element or a renamed field whose type shows that it was stored at another position. The keys must have the
/// same shape. Elements of equal types cannot be told apart.
std::optional<std::string> moved_key_element(const Schema& stored, const Schema& mine);

/// Throws Failure when keys of state `name` that were stored with one schema are others, and perhaps another task's, when
/// read with another: of a key only integers and decimals may become wider, and float double.
void require_same_key(const std::string& name, const Schema& stored, const Schema& mine);

namespace detail {
inline void append_key_word(std::string& bytes, std::uint64_t word) {
  char raw[sizeof word];
  std::memcpy(raw, &word, sizeof word);
  bytes.append(raw, sizeof word);
}
void append_key_number(std::string& bytes, Scaled number);
}  // namespace detail

/// Appends the key bytes of a value.
template <class T>
void append_key(std::string& bytes, const T& value) {
  if constexpr (TextType<T>) {
    detail::append_key_word(bytes, value.size());
    bytes += value;
  } else if constexpr (std::is_floating_point_v<T>) {
    detail::append_key_word(bytes, key_bits(value));
  } else if constexpr (std::is_arithmetic_v<T> || std::is_enum_v<T>) {
    detail::append_key_word(bytes, static_cast<std::uint64_t>(value));
  } else if constexpr (std::is_same_v<T, EventTime>) {
    detail::append_key_word(bytes, static_cast<std::uint64_t>(value.ms));
  } else if constexpr (std::is_same_v<T, Duration>) {
    detail::append_key_word(bytes, static_cast<std::uint64_t>(value.count()));
  } else if constexpr (detail::kIsDecimal<T>) {
    detail::append_key_number(bytes, detail::scaled(value));
  } else if constexpr (std::is_same_v<T, Date>) {
    detail::append_key_word(bytes, static_cast<std::uint64_t>(value.days));
  } else if constexpr (std::is_same_v<T, TimeOfDay>) {
    detail::append_key_word(bytes, static_cast<std::uint64_t>(value.nanos));
  } else if constexpr (std::is_same_v<T, Timestamp>) {
    detail::append_key_word(bytes, static_cast<std::uint64_t>(value.nanos()));
    detail::append_key_word(bytes, static_cast<std::uint64_t>(value.nanos() >> 64));
  } else if constexpr (detail::IsOptional<T>::value) {
    bytes += value ? '\1' : '\0';
    if (value) append_key(bytes, *value);
  } else if constexpr (detail::IsVector<T>::value) {
    detail::append_key_word(bytes, value.size());
    for (const auto& element : value) append_key<typename T::value_type>(bytes, element);
  } else if constexpr (detail::IsMap<T>::value) {
    detail::append_key_word(bytes, value.size());
    for (const auto& [key, mapped] : value) {
      append_key(bytes, key);
      append_key(bytes, mapped);
    }
  } else if constexpr (NamedVariant<T>) {
    append_key(bytes, Alternatives<T>::optionals(value));
  } else if constexpr (detail::IsTuple<T>::value) {
    std::apply([&](const auto&... part) { (append_key(bytes, part), ...); }, value);
  } else if constexpr (detail::Converted<T>) {
    append_key(bytes, Conversion<T>::encode(value));
  } else {
    for_each_field<T>([&](const auto& field) { append_key(bytes, value.*field.member); });
  }
}

}  // namespace weir
