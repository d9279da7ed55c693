// Decodes Parquet's hybrid of run-length encoding and bit packing, which holds definition levels, dictionary indexes and booleans.
//
//   runs   := (repeated | packed)*
//   repeated := varint(count * 2) value          the value in whole bytes, the least significant first
//   packed := varint(count / 8 * 2 + 1) bits     `width` bits for each value, the least significant first
//
// It reads no byte outside of its input, and throws CorruptPage if the input has fewer values than are asked for. A value type that borrows
// its input.
#pragma once

#include <cstdint>
#include <span>
#include <stdexcept>
#include <string_view>

namespace weir {

class CorruptPage : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

class BitRuns {
 public:
  static constexpr unsigned kMostWidth = 32;

  BitRuns() = default;
  BitRuns(std::string_view runs, unsigned width);
  /// For bits without a header, as in a plain page of booleans.
  static BitRuns of_bits(std::string_view bits);

  void skip(std::size_t count);
  void read(std::size_t count, std::uint32_t* out);
  /// Passes `count` values, and writes those at `positions`, which must be below `count` and must not descend.
  void read_at(std::size_t count, std::span<const std::uint32_t> positions, std::uint32_t* out);
  /// For a width of 1. Returns the number of ones. Unless all values are ones, `zeros` gets 1 for each zero and 0 for each one.
  std::size_t read_zeros(std::size_t count, std::uint8_t* zeros);

 private:
  /// Returns how many of `wanted` values the current run has, after moving to the next run if it has none.
  std::size_t available(std::size_t wanted);
  void next_run();
  void consume(std::size_t count);
  std::uint64_t word_at(std::size_t byte) const;
  std::uint32_t packed_value(std::size_t index) const;
  void unpack(std::size_t count, std::uint32_t* out) const;

  std::string_view rest_;  // after the current run
  unsigned width_ = 0;
  std::size_t left_ = 0;  // values of the current run
  std::uint32_t repeated_ = 0;
  std::string_view packed_;  // from the bits of the current run to the end of the input; empty for a repeated value
  std::size_t index_ = 0;    // of the next value in `packed_`
};

}  // namespace weir
