#include <weir/operators/seeded_random.hpp>

#include <cmath>
#include <numbers>
#include <random>
#include <utility>

namespace weir::learning {
namespace {

using Standard = std::mt19937;  // has the generator's constants
constexpr std::uint32_t kWords = Standard::state_size;
constexpr std::uint32_t kTopBit = 0x80000000;

std::uint32_t folded(std::uint32_t word) { return word ^ (word >> 30); }

}  // namespace

SeededRandom SeededRandom::as_in_numpy(std::uint32_t seed) {
  SeededRandom random;
  random.words.assign(kWords, seed);
  for (std::uint32_t at = 1; at < kWords; ++at) random.words[at] = 1812433253U * folded(random.words[at - 1]) + at;
  return random;
}

SeededRandom SeededRandom::as_in_python(std::uint32_t seed) {
  // The authors' seeding "by array" of 2002, for an array of one word.
  SeededRandom random = as_in_numpy(19650218);
  std::vector<std::uint32_t>& state = random.words;
  for (std::uint32_t step = 0; step < 2 * kWords - 1; ++step) {
    const std::uint32_t at = 1 + step % (kWords - 1);
    const std::uint32_t before = folded(state[at - 1]);
    state[at] = step < kWords ? (state[at] ^ (before * 1664525U)) + seed : (state[at] ^ (before * 1566083941U)) - at;
    if (at == kWords - 1) state[0] = state[at];
  }
  state[0] = kTopBit;
  return random;
}

std::uint32_t SeededRandom::next_word() {
  const std::uint32_t at = next;
  next = (at + 1) % kWords;
  const std::uint32_t joined = (words[at] & kTopBit) | (words[next] & ~kTopBit);
  words[at] = words[(at + Standard::shift_size) % kWords] ^ (joined >> 1) ^ ((joined & 1) * std::uint32_t{Standard::xor_mask});
  std::uint32_t word = words[at];
  word ^= word >> Standard::tempering_u;
  word ^= (word << Standard::tempering_s) & std::uint32_t{Standard::tempering_b};
  word ^= (word << Standard::tempering_t) & std::uint32_t{Standard::tempering_c};
  return word ^ (word >> Standard::tempering_l);
}

double SeededRandom::uniform() {
  const std::uint64_t upper = next_word() >> 5;
  const std::uint64_t lower = next_word() >> 6;
  return static_cast<double>(upper << 26 | lower) * 0x1p-53;
}

double SeededRandom::normal() {
  if (spare) return *std::exchange(spare, std::nullopt);
  const double angle = 2 * std::numbers::pi * uniform();
  const double radius = std::sqrt(-2 * std::log(1 - uniform()));
  spare = std::sin(angle) * radius;
  return std::cos(angle) * radius;
}

double SeededRandom::polar_normal() {
  if (spare) return *std::exchange(spare, std::nullopt);
  for (;;) {
    const double x = 2 * uniform() - 1;
    const double y = 2 * uniform() - 1;
    const double square = x * x + y * y;
    if (square >= 1 || square == 0) continue;
    const double stretch = std::sqrt(-2 * std::log(square) / square);
    spare = stretch * x;
    return stretch * y;
  }
}

}  // namespace weir::learning
