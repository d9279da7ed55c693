// The keys of a batch are hashed together, since texts of different lengths take half the time that way; see hash_texts().
#pragma once

#include <algorithm>
#include <array>
#include <type_traits>

#include <weir/record/codec.hpp>

namespace weir {

/// Calls `use(i, hash_of<K>(key_at(i)))` for each i below `count`, in order.
template <class K, class KeyAt, class Use>
void hash_each(std::size_t count, KeyAt key_at, Use use) {
  if constexpr (TextType<K> && std::is_lvalue_reference_v<decltype(key_at(count))>) {
    constexpr std::size_t kTogether = 256;
    std::array<std::string_view, kTogether> texts;
    std::array<std::uint64_t, kTogether> hashes;
    for (std::size_t first = 0; first < count; first += kTogether) {
      const std::size_t size = std::min(count - first, kTogether);
      for (std::size_t i = 0; i < size; ++i) texts[i] = key_at(first + i);
      hash_texts({texts.data(), size}, hashes.data());
      for (std::size_t i = 0; i < size; ++i) use(first + i, hashes[i]);
    }
  } else {
    for (std::size_t i = 0; i < count; ++i) use(i, hash_of<K>(key_at(i)));
  }
}

}  // namespace weir
