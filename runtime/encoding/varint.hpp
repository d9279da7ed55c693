// Variable-length integers, as Kafka, Avro, Protobuf, MQTT and Weir's stored state use them.
//
//   varint := (0x80 | 7 bits)* (7 bits)      the least significant bits first
//
// Signed numbers are zigzag-encoded first: 0, -1, 1, -2 become 0, 1, 2, 3.
#pragma once

#include <bit>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace weir {

inline constexpr std::size_t kMaxVarintBytes = 10;

constexpr std::uint64_t to_zigzag(std::int64_t number) { return static_cast<std::uint64_t>(number) << 1 ^ (number < 0 ? UINT64_MAX : 0); }
constexpr std::int64_t from_zigzag(std::uint64_t bits) { return static_cast<std::int64_t>(bits >> 1 ^ (0 - (bits & 1))); }

constexpr std::size_t varint_size(std::uint64_t number) { return (static_cast<std::size_t>(std::bit_width(number | 1)) + 6) / 7; }

/// Returns the end of the varint.
inline char* write_varint(char* to, std::uint64_t number) {
  for (; number >= 0x80; number >>= 7) *to++ = static_cast<char>(number | 0x80);
  *to = static_cast<char>(number);
  return to + 1;
}

inline void append_varint(std::string& out, std::uint64_t number) {
  for (; number >= 0x80; number >>= 7) out += static_cast<char>(number | 0x80);
  out += static_cast<char>(number);
}

/// Removes a varint from the front of `bytes`. Empty if the bytes end within it, or if it is longer than `max_bytes`.
[[gnu::always_inline]] inline std::optional<std::uint64_t> read_varint(std::string_view& bytes, std::size_t max_bytes = kMaxVarintBytes) {
  std::uint64_t number = 0;
  for (std::size_t shift = 0; shift < 7 * max_bytes && !bytes.empty(); shift += 7) {
    const auto byte = static_cast<std::uint8_t>(bytes.front());
    bytes.remove_prefix(1);
    number |= std::uint64_t{byte & 0x7fU} << shift;
    if (byte < 0x80) [[likely]]
      return number;
  }
  return std::nullopt;
}

}  // namespace weir
