// Avro's numbers and bytes, of which both Kafka's messages and Iceberg's manifests are made. Their connectors have this base in common. Pure.
//
//   long  := zigzag varint
//   bytes := size:long byte*
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include <weir/base/result.hpp>

namespace weir {

inline void append_avro_long(std::string& out, std::int64_t number) {
  std::uint64_t bits = static_cast<std::uint64_t>(number) << 1 ^ static_cast<std::uint64_t>(number >> 63);
  for (; bits >= 0x80; bits >>= 7) out += static_cast<char>(bits | 0x80);
  out += static_cast<char>(bits);
}

inline void append_avro_bytes(std::string& out, std::string_view bytes) {
  append_avro_long(out, std::ssize(bytes));
  out += bytes;
}

/// The bytes that are still to be read. Throws Failure.
struct AvroInput {
  std::string_view rest;

  std::string_view take(std::int64_t size) {
    if (size < 0 || size > std::ssize(rest)) throw Failure("the message ends too early");
    const std::string_view taken = rest.substr(0, static_cast<std::size_t>(size));
    rest.remove_prefix(taken.size());
    return taken;
  }

  std::string_view bytes() { return take(integer()); }

  std::int64_t integer() {
    std::uint64_t bits = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      const std::uint64_t byte = static_cast<unsigned char>(take(1).front());
      bits |= (byte & 0x7f) << shift;
      if (byte < 0x80) return static_cast<std::int64_t>((bits >> 1) ^ (0 - (bits & 1)));
    }
    throw Failure("a number is too long");
  }

  std::size_t choice(std::size_t choices) {
    const auto chosen = static_cast<std::size_t>(integer());
    if (chosen >= choices) throw Failure("the schema has no such branch or symbol");
    return chosen;
  }
};

}  // namespace weir
