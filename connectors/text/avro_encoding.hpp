// Avro's numbers and bytes, of which both Kafka's messages and Iceberg's manifests are made. Pure.
//
//   long  := zigzag varint
//   bytes := size:long byte*
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include <weir/base/result.hpp>
#include <weir/encoding/varint.hpp>

namespace weir {

inline void append_avro_long(std::string& out, std::int64_t number) { append_varint(out, to_zigzag(number)); }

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
    const bool may_be_cut = rest.size() < kMaxVarintBytes;
    if (const auto bits = read_varint(rest)) return from_zigzag(*bits);
    throw Failure(may_be_cut ? "the message ends too early" : "a number is too long");
  }

  std::size_t choice(std::size_t choices) {
    const auto chosen = static_cast<std::size_t>(integer());
    if (chosen >= choices) throw Failure("the union branch or enum symbol is not in the schema");
    return chosen;
  }
};

}  // namespace weir
