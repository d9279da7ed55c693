// The fields of the objects that describe remote checkpoints.
//
//   number := 64 bits, big-endian        text := number bytes
#pragma once

#include <cstdint>
#include <random>

#include <endian.h>

#include <weir/base/hex.hpp>
#include <weir/base/result.hpp>
#include <weir/state/big_endian.hpp>

namespace weir {

struct ObjectFieldWriter {
  void number(std::uint64_t value) {
    const std::uint64_t big_endian = htobe64(value);
    bytes.append(reinterpret_cast<const char*>(&big_endian), sizeof big_endian);
  }
  void text(std::string_view value) {
    number(value.size());
    bytes += value;
  }

  std::string bytes = {};
};

/// Throws PermanentFailure at the end of the input.
struct ObjectFieldReader {
  std::uint64_t number() {
    std::string_view bytes = take(sizeof(std::uint64_t));
    return take_big_endian<std::uint64_t>(bytes);
  }
  std::string_view text() { return take(number()); }
  std::string_view take(std::uint64_t bytes) {
    if (bytes > rest.size()) throw PermanentFailure("the metadata of an uploaded checkpoint is truncated");
    return std::exchange(rest, rest.substr(bytes)).substr(0, bytes);
  }

  std::string_view rest;
};

/// 16 random hexadecimal digits.
inline std::string random_object_id() {
  std::random_device random;
  std::string bytes;
  for (int half = 0; half < 2; ++half) append_big_endian<std::uint32_t>(bytes, random());
  return hex_text(bytes);
}

}  // namespace weir
