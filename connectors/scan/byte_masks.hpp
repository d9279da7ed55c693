// Readers find the bytes that matter 64 at a time, as a mask with a bit for each. A loop is written once over such masks, and compiled for
// every instruction set:
//
//   with_masks(set, [&]<class Masks>(Masks) { return std::popcount(Masks::equal(at, ',')); });
//
// All that the loop calls is inlined into it, unless it is marked noinline. The compiler shares the loads of several masks.
// No vector leaves these classes, so the code is also right where nothing is inlined.
#pragma once

#include <array>
#include <bit>
#include <cstdint>
#include <cstring>
#include <string_view>

#ifdef __x86_64__
#include <immintrin.h>
#endif

#include <weir/connectors/instruction_set.hpp>
#include <weir/encoding/text_scan.hpp>

namespace weir {

inline constexpr std::size_t kMaskBytes = 64;

/// Printable characters, of which no two have the same lowest five bits.
struct CharacterSet {
  consteval explicit CharacterSet(std::string_view its_members) : members(its_members) {
    for (std::size_t place = 0; place < table.size(); ++place) table[place] = static_cast<char>(place + 1);  // what is never looked up here
    for (const char c : members) table[c & 31] = table[32 + (c & 31)] = c;
  }

  std::string_view members;
  std::array<char, kMaskBytes> table{};
};

namespace detail {

/// By byte: the indexes of the bits that are set in it.
inline constexpr auto kIndexesOfBits = [] {
  std::array<std::array<char, 8>, 256> indexes{};
  for (unsigned byte = 0; byte < indexes.size(); ++byte) {
    for (unsigned rest = byte, i = 0; rest != 0; rest &= rest - 1) indexes[byte][i++] = static_cast<char>(std::countr_zero(rest));
  }
  return indexes;
}();

}  // namespace detail

/// The compiler's own vectors, which become SSE2, NEON or plain words.
class PortableMasks {
 public:
  static std::uint64_t equal(const char* at, char c) {
    return mask([=](int from) { return load(at + from) == static_cast<signed char>(c); });
  }
  /// The bytes that are less than `limit` once the bits of `flip` are flipped. Bytes beyond ASCII are negative.
  static std::uint64_t below(const char* at, signed char limit, signed char flip = 0) {
    return mask([=](int from) { return (load(at + from) ^ flip) < limit; });
  }
  /// below() | equal().
  static std::uint64_t below_or_equal(const char* at, signed char limit, signed char flip, char c) {
    return mask([=](int from) { return ((load(at + from) ^ flip) < limit) | (load(at + from) == static_cast<signed char>(c)); });
  }
  /// The index of its lowest bit, or 64.
  static std::size_t first_below_or_equal(const char* at, signed char limit, signed char flip, char c) {
    for (std::size_t from = 0; from < kMaskBytes; from += sizeof(Vector)) {
      const auto [low, high] = words(((load(at + from) ^ flip) < limit) | (load(at + from) == static_cast<signed char>(c)));
      if ((low | high) != 0) return from + (low != 0 ? lowest(low) : 64 + lowest(high)) / 8;
    }
    return kMaskBytes;
  }
  static std::uint64_t beyond_ascii(const char* at) { return below(at, 0); }
  static std::uint64_t among(const char* at, const CharacterSet& set) {
    return mask([&](int from) {
      decltype(Vector{} < 0) found{};
      for (const char c : set.members) found |= load(at + from) == static_cast<signed char>(c);
      return found;
    });
  }
  /// These three look at 32 bytes.
  static std::uint32_t half_equal(const char* at, char c) { return static_cast<std::uint32_t>(equal(at, c)); }
  static std::uint32_t half_below(const char* at, signed char limit, signed char flip = 0) {
    return static_cast<std::uint32_t>(below(at, limit, flip));
  }
  /// Whether the first `size` of them are those of `other`.
  static bool same(const char* at, const char* other, std::uint32_t size) {
    constexpr Vector kPlaces = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15};
    const auto differences = [=](int from) {
      return (load(at + from) != load(other + from)) & (kPlaces < static_cast<signed char>(static_cast<int>(size) - from));
    };
    const auto [low, high] = words(differences(0) | differences(16));
    return (low | high) == 0;
  }
  /// The index of the lowest bit, or at least 63 if there is none; std::countr_zero would branch on that.
  static std::size_t lowest(std::uint64_t mask) { return static_cast<std::size_t>(__builtin_ctzll(mask | std::uint64_t{1} << 63)); }
  /// Bit i is set where an odd number of the bits up to i are.
  static std::uint64_t prefix_xor(std::uint64_t mask) {
    for (int shift = 1; shift < 64; shift *= 2) mask ^= mask << shift;
    return mask;
  }
  /// Writes `first` plus the index of each bit, and returns the end. Needs room for 64 more.
  static std::uint32_t* write_indexes(std::uint32_t* to, std::uint64_t mask, std::uint32_t first) {
    std::uint32_t* const end = to + std::popcount(mask);
    while (mask != 0) {
      // Volatile keeps g++ from gathering the stores into a vector, which takes longer.
      for (int count = 0; count < 8; ++count, mask &= mask - 1)
        *static_cast<volatile std::uint32_t*>(to++) = first + static_cast<std::uint32_t>(lowest(mask));
    }
    return end;
  }
  /// The value of `digits` digits, with one other byte after the first `whole` of them unless these are all. Both lie within 16 bytes.
  static std::int64_t number(const char* at, unsigned whole, unsigned digits) {
    const std::int64_t before = digits_value(at, whole);
    if (whole == digits) return before;
    return before * static_cast<std::int64_t>(kPowersOfTen[digits - whole]) + digits_value(at + whole + 1, digits - whole);
  }
  static void copy(const char* at, char* to) { std::memcpy(to, at, kMaskBytes); }

 private:
  static std::int64_t digits_value(const char* at, unsigned digits) {
    const auto value = [](const char* from, unsigned count) {
      std::uint64_t word = 0;
      std::memcpy(&word, from, sizeof word);
      return static_cast<std::int64_t>(eight_digits((word ^ kEightZeros) << (64 - 8 * count)));
    };
    return digits <= 8 ? value(at, digits) : value(at, digits - 8) * 100'000'000 + value(at + digits - 8, 8);
  }

  using Vector [[gnu::vector_size(16)]] = signed char;

  static Vector load(const char* at) {
    Vector bytes;
    std::memcpy(&bytes, at, sizeof bytes);
    return bytes;
  }
  static std::array<std::uint64_t, 2> words(auto truths) { return std::bit_cast<std::array<std::uint64_t, 2>>(truths); }
  static std::uint64_t bits(auto truths) {
    const auto gather = [](std::uint64_t word) { return (word & 0x8040201008040201) * 0x0101010101010101 >> 56; };
    const auto [low, high] = words(truths);
    return gather(low) | gather(high) << 8;
  }
  static std::uint64_t mask(auto test) { return bits(test(0)) | bits(test(16)) << 16 | bits(test(32)) << 32 | bits(test(48)) << 48; }
};

#ifdef __x86_64__
#define WEIR_AVX2 gnu::target("avx2,bmi,bmi2,popcnt,pclmul")
#define WEIR_AVX512 gnu::target("avx2,bmi,bmi2,popcnt,pclmul,avx512f,avx512bw,avx512vbmi,avx512vbmi2")

class Avx2Masks {
 public:
  static std::uint64_t equal(const char* at, char c) { return half_equal(at, c) | std::uint64_t{half_equal(at + 32, c)} << 32; }
  static std::uint64_t below(const char* at, signed char limit, signed char flip = 0) {
    return half_below(at, limit, flip) | std::uint64_t{half_below(at + 32, limit, flip)} << 32;
  }
  static std::uint64_t below_or_equal(const char* at, signed char limit, signed char flip, char c) {
    return half_below_or_equal(at, limit, flip, c) | std::uint64_t{half_below_or_equal(at + 32, limit, flip, c)} << 32;
  }
  static std::size_t first_below_or_equal(const char* at, signed char limit, signed char flip, char c) {
    return lowest(below_or_equal(at, limit, flip, c));
  }
  [[WEIR_AVX2]] static std::uint64_t beyond_ascii(const char* at) { return bits(load(at)) | std::uint64_t{bits(load(at + 32))} << 32; }
  static std::uint64_t among(const char* at, const CharacterSet& set) {
    return half_among(at, set) | std::uint64_t{half_among(at + 32, set)} << 32;
  }
  [[WEIR_AVX2]] static std::uint32_t half_equal(const char* at, char c) { return bits(_mm256_cmpeq_epi8(load(at), _mm256_set1_epi8(c))); }
  [[WEIR_AVX2]] static std::uint32_t half_below(const char* at, signed char limit, signed char flip = 0) {
    return bits(_mm256_cmpgt_epi8(_mm256_set1_epi8(limit), load(at) ^ _mm256_set1_epi8(flip)));
  }
  [[WEIR_AVX2]] static bool same(const char* at, const char* other, std::uint32_t size) {
    return (~bits(_mm256_cmpeq_epi8(load(at), load(other))) & _bzhi_u32(~0U, size)) == 0;
  }
  [[WEIR_AVX2]] static std::size_t lowest(std::uint64_t mask) { return _tzcnt_u64(mask); }
  [[WEIR_AVX2]] static std::uint64_t prefix_xor(std::uint64_t mask) {
    const __m128i product = _mm_clmulepi64_si128(_mm_cvtsi64_si128(static_cast<std::int64_t>(mask)), _mm_set1_epi8(-1), 0);
    return static_cast<std::uint64_t>(_mm_cvtsi128_si64(product));
  }
  /// Looks each byte of the mask up. That is more work than a loop over the bits, whose end the processor would mispredict.
  [[WEIR_AVX2]] static std::uint32_t* write_indexes(std::uint32_t* to, std::uint64_t mask, std::uint32_t first) {
    __m256i firsts = _mm256_set1_epi32(static_cast<int>(first));
#pragma GCC unroll 8
    for (int shift = 0; shift < 64; shift += 8) {
      const std::uint64_t byte = mask >> shift & 0xff;
      const __m256i indexes = _mm256_cvtepu8_epi32(_mm_loadl_epi64(reinterpret_cast<const __m128i*>(detail::kIndexesOfBits[byte].data())));
      _mm256_storeu_si256(reinterpret_cast<__m256i*>(to), _mm256_add_epi32(indexes, firsts));
      to += std::popcount(byte);
      firsts = _mm256_add_epi32(firsts, _mm256_set1_epi32(8));
    }
    return to;
  }
  /// Moves the digits to the end of a vector, and joins them to pairs, fours and eights.
  [[WEIR_AVX2]] static std::int64_t number(const char* at, unsigned whole, unsigned digits) {
    static constexpr auto kPlaces = [] {
      std::array<char, 32> places{};
      for (int i = 0; i < 32; ++i) places[i] = static_cast<char>(i - 16);  // a negative place gives zero
      return places;
    }();
    __m128i from = load_quarter(kPlaces.data() + digits);
    if (__builtin_constant_p(whole == digits) == 0 || whole != digits)
      from = _mm_sub_epi8(from, _mm_cmpgt_epi8(from, _mm_set1_epi8(static_cast<char>(whole - 1))));
    const __m128i singles = _mm_shuffle_epi8(load_quarter(at) & _mm_set1_epi8(15), from);
    const __m128i fours = _mm_madd_epi16(_mm_maddubs_epi16(singles, _mm_set1_epi16(1 << 8 | 10)), _mm_set1_epi32(1 << 16 | 100));
    const std::int64_t eights = _mm_cvtsi128_si64(_mm_madd_epi16(_mm_packus_epi32(fours, fours), _mm_set1_epi32(1 << 16 | 10'000)));
    return (eights & 0xffffffff) * 100'000'000 + (eights >> 32);
  }
  [[WEIR_AVX2]] static void copy(const char* at, char* to) {
    _mm256_storeu_si256(reinterpret_cast<__m256i*>(to), load(at));
    _mm256_storeu_si256(reinterpret_cast<__m256i*>(to + 32), load(at + 32));
  }
  [[WEIR_AVX2, gnu::flatten]] static auto run(const auto& loop) { return loop(Avx2Masks()); }

 private:
  [[WEIR_AVX2]] static std::uint32_t half_below_or_equal(const char* at, signed char limit, signed char flip, char c) {
    return bits(_mm256_cmpgt_epi8(_mm256_set1_epi8(limit), load(at) ^ _mm256_set1_epi8(flip)) |
                _mm256_cmpeq_epi8(load(at), _mm256_set1_epi8(c)));
  }
  [[WEIR_AVX2]] static std::uint32_t half_among(const char* at, const CharacterSet& set) {
    const __m256i low = _mm256_shuffle_epi8(_mm256_broadcastsi128_si256(load_quarter(set.table.data())), load(at));
    const __m256i high = _mm256_shuffle_epi8(_mm256_broadcastsi128_si256(load_quarter(set.table.data() + 16)), load(at));
    return bits(_mm256_cmpeq_epi8(low, load(at)) | _mm256_cmpeq_epi8(high, load(at)));
  }
  static __m128i load_quarter(const char* at) { return _mm_loadu_si128(reinterpret_cast<const __m128i*>(at)); }
  [[WEIR_AVX2]] static __m256i load(const char* at) { return _mm256_loadu_si256(reinterpret_cast<const __m256i*>(at)); }
  [[WEIR_AVX2]] static std::uint32_t bits(__m256i truths) { return static_cast<std::uint32_t>(_mm256_movemask_epi8(truths)); }
};

// NOLINTBEGIN(bugprone-derived-method-shadowing-base-method): loops choose by type
class Avx512Masks : public Avx2Masks {
 public:
  [[WEIR_AVX512]] static std::uint64_t equal(const char* at, char c) {
    return _mm512_cmpeq_epi8_mask(_mm512_loadu_si512(at), _mm512_set1_epi8(c));
  }
  [[WEIR_AVX512]] static std::uint64_t below(const char* at, signed char limit, signed char flip = 0) {
    return _mm512_cmplt_epi8_mask(_mm512_loadu_si512(at) ^ _mm512_set1_epi8(flip), _mm512_set1_epi8(limit));
  }
  static std::uint64_t below_or_equal(const char* at, signed char limit, signed char flip, char c) {
    return below(at, limit, flip) | equal(at, c);
  }
  static std::size_t first_below_or_equal(const char* at, signed char limit, signed char flip, char c) {
    return lowest(below_or_equal(at, limit, flip, c));
  }
  [[WEIR_AVX512]] static std::uint64_t beyond_ascii(const char* at) { return _mm512_movepi8_mask(_mm512_loadu_si512(at)); }
  [[WEIR_AVX512]] static std::uint64_t among(const char* at, const CharacterSet& set) {
    const __m512i bytes = _mm512_loadu_si512(at);
    return _mm512_cmpeq_epi8_mask(_mm512_maskz_permutexvar_epi8(~__mmask64{0}, bytes, _mm512_loadu_si512(set.table.data())), bytes);
  }
  [[WEIR_AVX512]] static std::uint32_t* write_indexes(std::uint32_t* to, std::uint64_t mask, std::uint32_t first) {
    static constexpr auto kIndexes = [] {
      std::array<char, kMaskBytes> indexes{};
      for (std::size_t i = 0; i < kMaskBytes; ++i) indexes[i] = static_cast<char>(i);
      return indexes;
    }();
    std::uint32_t* const end = to + std::popcount(mask);
    __m512i indexes = _mm512_maskz_compress_epi8(mask, _mm512_loadu_si512(kIndexes.data()));
    for (;; indexes = _mm512_maskz_alignr_epi32(kAll, indexes, indexes, 4)) {
      const __m512i wide = _mm512_maskz_cvtepu8_epi32(kAll, _mm512_maskz_extracti32x4_epi32(15, indexes, 0));
      _mm512_storeu_si512(to, _mm512_add_epi32(wide, _mm512_set1_epi32(static_cast<int>(first))));
      to += 16;
      if (to >= end) [[likely]]
        return end;
    }
  }
  [[WEIR_AVX512]] static void copy(const char* at, char* to) { _mm512_storeu_si512(to, _mm512_loadu_si512(at)); }
  [[WEIR_AVX512, gnu::flatten]] static auto run(const auto& loop) { return loop(Avx512Masks()); }

 private:
  static constexpr __mmask16 kAll = 0xffff;  // of the forms without a mask, g++ 12 says that they use something uninitialised
};
// NOLINTEND(bugprone-derived-method-shadowing-base-method)

#undef WEIR_AVX2
#undef WEIR_AVX512
#endif

[[gnu::flatten, gnu::noinline]] auto with_portable_masks(const auto& loop) { return loop(PortableMasks()); }

auto with_masks([[maybe_unused]] InstructionSet set, const auto& loop) {
#ifdef __x86_64__
  if (set == InstructionSet::Avx512) return Avx512Masks::run(loop);
  if (set == InstructionSet::Avx2) return Avx2Masks::run(loop);
#endif
  return with_portable_masks(loop);
}

/// The bits up to and with the lowest that is set; all if none is.
inline std::uint64_t up_to_first(std::uint64_t mask) { return mask ^ (mask - 1); }
/// The lowest `count` bits; all from 64 on.
inline std::uint64_t first_bits(std::size_t count) { return ((std::uint64_t{1} << (count & 63)) - 1) | (0 - std::uint64_t{count >= 64}); }

}  // namespace weir
