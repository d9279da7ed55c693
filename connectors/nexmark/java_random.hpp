// Nexmark's events are defined by what java.util.Random draws, so that engines in every language
// can be fed the same ones. This is that generator: its documented 48-bit linear congruence and the
// ways in which it makes numbers of a range. std::linear_congruential_engine would give the same
// states, but no standard distribution gives the same numbers.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

namespace weir::nexmark_events {

/// So many draws of JavaRandom at once: the state becomes state * multiplier + increment.
struct JavaRandomSteps {
  std::uint64_t multiplier = 1;
  std::uint64_t increment = 0;

  constexpr std::uint64_t from(std::uint64_t state) const { return state * multiplier + increment; }
};

class JavaRandom {
 public:
  static constexpr std::size_t most_steps = 16;
  static constexpr auto steps = [] {
    std::array<JavaRandomSteps, most_steps + 1> all{};
    for (std::size_t i = 1; i < all.size(); ++i) all[i] = {all[i - 1].multiplier * 0x5DEECE66D, all[i - 1].increment * 0x5DEECE66D + 0xB};
    return all;
  }();

  explicit constexpr JavaRandom(std::int64_t seed) : state_(static_cast<std::uint64_t>(seed) ^ 0x5DEECE66D) {}

  /// Any int32.
  constexpr std::int32_t next_int() { return static_cast<std::int32_t>(next(32)); }

  /// 0 … bound-1; bound is at least 1.
  constexpr std::int32_t next_int(std::int32_t bound) { return next_int_if(true, bound); }

  /// The same if `wanted`, else nothing is drawn and the number means nothing. What nobody can guess is quicker without a branch.
  constexpr std::int32_t next_int_if(bool wanted, std::int32_t bound) {
    const auto range = static_cast<std::uint32_t>(bound);
    const std::uint64_t before = state_;
    std::uint32_t bits = next(31);
    state_ ^= (state_ ^ before) & (std::uint64_t{wanted} - 1);
    if ((range & (range - 1)) == 0) {
      return static_cast<std::int32_t>((static_cast<std::uint64_t>(range) * bits) >> 31);
    }
    // Draws from the incomplete last multiple of the range are rejected: they would favour small
    // numbers.
    std::uint32_t number = bits % range;
    while (bits - number > max_int - (range - 1) && wanted) [[unlikely]] {
        bits = next(31);
        number = bits % range;
      }
    return static_cast<std::int32_t>(number);
  }

  /// 0 … bound-1 for bounds of any size, the way Nexmark draws them.
  constexpr std::int64_t next_long(std::int64_t bound) {
    if (bound < max_int) return next_int(static_cast<std::int32_t>(bound));
    const auto high = static_cast<std::int64_t>(next_int()) * (std::int64_t{1} << 32);
    const std::int64_t remainder = (high + next_int()) % bound;
    return remainder < 0 ? -remainder : remainder;
  }

  /// At least 0, below 1.
  constexpr double next_double() {
    const std::int64_t high = next(26);
    const std::int64_t low = next(27);
    return static_cast<double>((high << 27) | low) * 0x1p-53;
  }

  /// As if next_int() were called so often, up to most_steps times.
  constexpr void skip(std::size_t draws) { state_ = steps[draws].from(state_); }

  /// The lowest 48 bits; those above mean nothing. A draw is the highest of them after one more step.
  constexpr std::uint64_t state() const { return state_; }

 private:
  static constexpr std::uint32_t max_int = 0x7FFFFFFF;

  constexpr std::uint32_t next(int bits) {
    state_ = state_ * 0x5DEECE66D + 0xB;
    return static_cast<std::uint32_t>(state_ << 16 >> (64 - bits));
  }

  std::uint64_t state_;
};

}  // namespace weir::nexmark_events
