#include <weir/connectors/nexmark_noise.hpp>

#include <array>

#ifdef __x86_64__
#include <immintrin.h>
#endif

namespace weir::nexmark_events {
namespace {

void write_letters(std::uint32_t draw, char* to) {
  const bool negative = draw >> 31 != 0;
  std::uint32_t digits = negative ? 0 - draw : draw;
  for (std::size_t i = 0; i < letters_per_draw; ++i, digits /= 26) {
    const auto digit = static_cast<int>(digits % 26);
    to[i] = static_cast<char>('a' + (negative ? -digit : digit));
  }
}

#ifdef __x86_64__

constexpr int letters3 = 26 * 26 * 26;

/// Multiplying by this and dropping bits divides a whole number, if it is not too large; those here are not.
constexpr std::uint64_t inverse(std::uint64_t divisor, int dropped_bits) {
  return ((std::uint64_t{1} << dropped_bits) + divisor - 1) / divisor;
}

/// How to get from a state to the next eight, in the order in which draws() needs them.
struct NextSteps {
  alignas(32) std::array<std::uint64_t, 8> multipliers;
  alignas(32) std::array<std::uint64_t, 8> increments;
};
constexpr NextSteps next_steps = [] {
  NextSteps steps{};
  for (std::size_t i = 0; const std::size_t draw : {1, 2, 5, 6, 3, 4, 7, 8}) {
    steps.multipliers[i] = JavaRandom::steps[draw].multiplier;
    steps.increments[i++] = JavaRandom::steps[draw].increment;
  }
  return steps;
}();

[[gnu::target("avx2")]] __m256i all16(std::uint64_t number) { return _mm256_set1_epi16(static_cast<short>(number)); }
[[gnu::target("avx2")]] __m256i all32(std::uint64_t number) { return _mm256_set1_epi32(static_cast<int>(number)); }
[[gnu::target("avx2")]] __m256i load(const std::uint64_t* four) { return _mm256_load_si256(reinterpret_cast<const __m256i*>(four)); }

/// Four states after this one.
[[gnu::target("avx2")]] __m256i states(__m256i state, const std::uint64_t* multipliers, const std::uint64_t* increments) {
  const __m256i multiplier = load(multipliers);
  const __m256i low = _mm256_mul_epu32(state, multiplier);
  const __m256i high = _mm256_add_epi64(_mm256_mul_epu32(_mm256_srli_epi64(state, 32), multiplier),
                                        _mm256_mul_epu32(state, _mm256_srli_epi64(multiplier, 32)));
  return _mm256_add_epi64(_mm256_add_epi64(low, _mm256_slli_epi64(high, 32)), load(increments));
}

/// What the next eight calls of next_int() give.
[[gnu::target("avx2")]] __m256i draws(std::uint64_t from) {
  const __m256i state = _mm256_set1_epi64x(static_cast<long long>(from));
  const __m256i begins = _mm256_srli_epi64(states(state, &next_steps.multipliers[0], &next_steps.increments[0]), 16);
  const __m256i ends = _mm256_srli_epi64(states(state, &next_steps.multipliers[4], &next_steps.increments[4]), 16);
  return _mm256_castps_si256(_mm256_shuffle_ps(_mm256_castsi256_ps(begins), _mm256_castsi256_ps(ends), 0b10001000));
}

/// Eight draws, of which each becomes two numbers of three digits, and they become letters.
[[gnu::target("avx2")]] void write_letters_of_8(__m256i draw, char* to) {
  const __m256i number = _mm256_abs_epi32(draw);

  const __m256i even = _mm256_srli_epi64(_mm256_mul_epu32(number, all32(inverse(letters3, 45))), 32);
  const __m256i odd = _mm256_mul_epu32(_mm256_srli_epi64(number, 32), all32(inverse(letters3, 45)));
  const __m256i rest = _mm256_srli_epi32(_mm256_blend_epi32(even, odd, 0b10101010), 45 - 32);
  const __m256i low = _mm256_sub_epi32(number, _mm256_mullo_epi32(rest, all32(letters3)));
  const __m256i beyond = _mm256_srli_epi32(_mm256_mullo_epi32(_mm256_srli_epi32(rest, 3), all32(inverse(letters3 / 8, 28))), 28);
  const __m256i high = _mm256_sub_epi32(rest, _mm256_mullo_epi32(beyond, all32(letters3)));
  const __m256i threes = _mm256_or_si256(_mm256_slli_epi32(high, 16), low);

  const __m256i third = _mm256_srli_epi16(_mm256_mulhi_epu16(threes, all16(inverse(26 * 26, 25))), 25 - 16);
  const __m256i twos = _mm256_sub_epi16(threes, _mm256_mullo_epi16(third, all16(26 * 26)));
  const __m256i second = _mm256_mulhi_epu16(twos, all16(inverse(26, 16)));
  const __m256i first_and_second = _mm256_add_epi16(twos, _mm256_mullo_epi16(second, all16(256 - 26)));

  const __m256i direction = _mm256_or_si256(_mm256_srai_epi32(draw, 31), _mm256_set1_epi8(1));
  const __m256i a = _mm256_set1_epi8('a');
  const __m256i begins = _mm256_add_epi8(a, _mm256_sign_epi8(first_and_second, direction));
  const __m256i ends = _mm256_add_epi8(a, _mm256_sign_epi8(third, direction));
  const __m256i without_gaps = _mm256_broadcastsi128_si256(_mm_setr_epi8(0, 1, 2, 4, 5, 6, 8, 9, 10, 12, 13, 14, -1, -1, -1, -1));
  const __m256i draws_0145 = _mm256_shuffle_epi8(_mm256_unpacklo_epi16(begins, ends), without_gaps);
  const __m256i draws_2367 = _mm256_shuffle_epi8(_mm256_unpackhi_epi16(begins, ends), without_gaps);
  _mm_storeu_si128(reinterpret_cast<__m128i*>(to), _mm256_castsi256_si128(draws_0145));
  _mm_storeu_si128(reinterpret_cast<__m128i*>(to + 12), _mm256_castsi256_si128(draws_2367));
  _mm_storeu_si128(reinterpret_cast<__m128i*>(to + 24), _mm256_extracti128_si256(draws_0145, 1));
  _mm_storeu_si128(reinterpret_cast<__m128i*>(to + 36), _mm256_extracti128_si256(draws_2367, 1));
}

[[gnu::target("avx2")]] void write_noise_by_8(JavaRandom& random, std::size_t draws_left, char* to) {
  JavaRandom next = random;  // characters may alias everything but what is local
  for (; draws_left > 8; draws_left -= 8, to += 8 * letters_per_draw) {
    write_letters_of_8(draws(next.state()), to);
    next.skip(8);
  }
  write_letters_of_8(draws(next.state()), to);
  next.skip(draws_left);
  random = next;
}

#endif

}  // namespace

void write_noise(JavaRandom& random, std::size_t length, char* to) {
  const std::size_t draws = noise_draws(length);
#ifdef __x86_64__
  if (__builtin_cpu_supports("avx2")) return write_noise_by_8(random, draws, to);
#endif
  for (std::size_t i = 0; i < draws; ++i, to += letters_per_draw) write_letters(static_cast<std::uint32_t>(random.next_int()), to);
}

}  // namespace weir::nexmark_events
