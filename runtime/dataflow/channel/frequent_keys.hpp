// Finds hot keys. A partitioner samples one record of each batch, and this class counts the keys that recur (Misra and Gries, Finding
// repeated elements, 1982). It finds any key that has more than a ninth of the records. Not thread-safe.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>

#include <weir/base/time.hpp>
#include <weir/record/record.hpp>

namespace weir {

struct FrequentKey {
  std::uint64_t hash = 0;
  std::string text;
  std::optional<double> share = {};  // of the recent samples; empty while there are few
};

class FrequentKeys {
 public:
  /// Returns the index of the record to sample from a batch of this size, independent of any pattern in the records.
  std::size_t pick(std::size_t records);
  /// Counts a key. If it recurs and has no text yet, returns the string in which to store its text.
  std::string* count(std::uint64_t hash);
  /// Empty if no key recurs.
  std::optional<FrequentKey> most_frequent() const;

 private:
  struct Counter {
    FrequentKey key;
    std::uint32_t count = 0;
    std::uint32_t hits = 0;  // among `samples` since the key got this counter; both decay
    std::uint32_t samples = 0;
  };

  std::array<Counter, 8> counters_;
  std::uint64_t picked_ = 0;
};

/// Formats a key for display: 17, 'Oslo', (3, 'a').
template <class K>
std::string key_text(const K& key) {
  if constexpr (std::is_arithmetic_v<K>) {
    return std::to_string(key);
  } else if constexpr (std::is_enum_v<K>) {
    return std::to_string(static_cast<std::underlying_type_t<K>>(key));
  } else if constexpr (std::is_convertible_v<const K&, std::string_view>) {
    return "'" + std::string(std::string_view(key).substr(0, 100)) + "'";
  } else if constexpr (std::is_same_v<K, EventTime> || LogicalType<K>) {
    return to_text(key);
  } else if constexpr (detail::IsOptional<K>::value) {
    return key ? key_text(*key) : "none";
  } else if constexpr (NamedVariant<K>) {
    return key_text(Alternatives<K>::optionals(key));
  } else if constexpr (detail::IsTuple<K>::value || NamedRecord<K>) {
    std::string text;
    const auto add = [&text](const auto& part) { text.append(text.empty() ? "" : ", ").append(key_text(part)); };
    if constexpr (NamedRecord<K>) for_each_field<K>([&](const auto& field) { add(key.*field.member); });
    else std::apply([&](const auto&... part) { (add(part), ...); }, key);
    return "(" + text + ")";
  } else if constexpr (detail::IsVector<K>::value) {
    std::string text;
    for (std::size_t i = 0; i < key.size() && text.size() < 100; ++i)
      text.append(i == 0 ? "" : ", ").append(key_text<typename K::value_type>(key[i]));
    return "[" + text + "]";
  } else if constexpr (detail::Converted<K>) {
    return key_text(Conversion<K>::encode(key));
  } else {
    return "?";
  }
}

}  // namespace weir
