#include <weir/operators/seeded_random.hpp>

#include <cmath>
#include <numbers>
#include <utility>

namespace weir::learning {
namespace {

/// The seeding "by array" of Matsumoto and Nishimura's MT19937 of 2002, for an array of one word, as a seed sequence.
struct ArraySeeding {
  using result_type = std::uint32_t;

  template <class Word>
  void generate(Word* state, Word* end) const {
    const auto size = static_cast<std::uint32_t>(end - state);
    const auto folded = [&](std::uint32_t at) { return state[at - 1] ^ (state[at - 1] >> 30); };
    state[0] = 19650218;
    for (std::uint32_t at = 1; at < size; ++at) state[at] = 1812433253U * folded(at) + at;
    for (std::uint32_t step = 0; step < 2 * size - 1; ++step) {
      const std::uint32_t at = 1 + step % (size - 1);
      state[at] = step < size ? (state[at] ^ (folded(at) * 1664525U)) + seed : (state[at] ^ (folded(at) * 1566083941U)) - at;
      if (at == size - 1) state[0] = state[at];
    }
    state[0] = 0x80000000;
  }

  std::uint32_t seed = 0;
};

}  // namespace

SeededRandom::SeededRandom(std::uint32_t seed) : bits_(seed) {
  ArraySeeding seeding{seed};
  bits_.seed(seeding);
}

double SeededRandom::uniform() {
  const std::uint64_t upper = bits_() >> 5;
  const std::uint64_t lower = bits_() >> 6;
  return static_cast<double>(upper << 26 | lower) * 0x1p-53;
}

double SeededRandom::normal() {
  if (spare_) return *std::exchange(spare_, std::nullopt);
  const double angle = 2 * std::numbers::pi * uniform();
  const double radius = std::sqrt(-2 * std::log(1 - uniform()));
  spare_ = std::sin(angle) * radius;
  return std::cos(angle) * radius;
}

}  // namespace weir::learning
