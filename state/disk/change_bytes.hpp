// The encoding of a key-value store's changes in buffers and files.
//
//   change := kind length key length value        the kind and the key's length have a byte each
#pragma once

#include <array>
#include <string>
#include <string_view>

#include <weir/base/check.hpp>
#include <weir/state/big_endian.hpp>
#include <weir/state/key_value_store.hpp>
#include <weir/state/schema_rows.hpp>

namespace weir {

inline constexpr std::size_t kLongestStoreKeyBytes = 254;

/// Returns an upper bound on the encoded size.
inline std::size_t stored_bytes_of(const KeyValueStore::ChangeEntry& entry) {
  constexpr std::size_t kFrameBytes = 12;
  return kFrameBytes + entry.key.size() + entry.value.size();
}

inline void append_change(std::string& bytes, const KeyValueStore::ChangeEntry& entry) {
  WEIR_CHECK(entry.key.size() <= kLongestStoreKeyBytes, "a store's key is too long:", entry.key.size());
  bytes += static_cast<char>(entry.change);
  bytes += static_cast<char>(entry.key.size());
  bytes += entry.key;
  append_length(bytes, entry.value.size());
  bytes += entry.value;
}

/// These two functions do not validate their input, which must come from append_change().
inline std::string_view key_of_change(std::string_view bytes) { return bytes.substr(2, static_cast<unsigned char>(bytes[1])); }

inline KeyValueStore::ChangeEntry take_change(std::string_view& bytes) {
  KeyValueStore::ChangeEntry entry{static_cast<KeyValueStore::Change>(bytes[0]), key_of_change(bytes), {}};
  bytes.remove_prefix(2 + entry.key.size());
  if (const std::size_t length = static_cast<unsigned char>(bytes[0]); length < 0x80) {  // the fast path: a varint of one byte
    entry.value = bytes.substr(1, length);
    bytes.remove_prefix(1 + entry.value.size());
  } else {
    entry.value = take_bytes(bytes, take_length(bytes));
  }
  return entry;
}

/// Returns the first eight bytes of a key as an integer, which decides most comparisons.
inline std::uint64_t head_of_key(std::string_view key) {
  std::array<char, sizeof(std::uint64_t)> padded{};
  if (key.size() >= padded.size()) return take_big_endian<std::uint64_t>(key);
  key.copy(padded.data(), padded.size());
  std::string_view head(padded.data(), padded.size());
  return take_big_endian<std::uint64_t>(head);
}

/// The same as `one < other`. The fast path compares eight bytes at a time, without a call of memcmp().
inline bool is_key_before(std::string_view one, std::string_view other) {
  while (one.size() >= sizeof(std::uint64_t) && other.size() >= sizeof(std::uint64_t)) {
    const auto of_one = take_big_endian<std::uint64_t>(one);
    const auto of_other = take_big_endian<std::uint64_t>(other);
    if (of_one != of_other) return of_one < of_other;
  }
  return one < other;
}

}  // namespace weir
