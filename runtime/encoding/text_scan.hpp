// What readers of rows do most: find where a text or a number ends, and compare names. Sixteen bytes are looked at together where the
// machine can. All functions read only the bytes up to `end`.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string_view>

#include <weir/base/time.hpp>
#include <weir/encoding/utf8.hpp>

#ifdef __SSE2__
#include <emmintrin.h>
#endif

namespace weir {

bool is_ascii(std::string_view text);

/// A text of up to 32 bytes that can be compared with those of a row at once.
class ShortText {
 public:
  static constexpr std::size_t kSize = 32;

  ShortText() : ShortText(std::string_view()) {}
  explicit ShortText(std::string_view text) : size_(static_cast<std::uint32_t>(text.size())) {
    std::copy(text.begin(), text.end(), bytes_.begin());
    used_ = size_ == kSize ? ~std::uint32_t{0} : (std::uint32_t{1} << size_) - 1;
  }

  std::size_t size() const { return size_; }
  /// kSize bytes can be read there.
  const char* data() const { return bytes_.data(); }
  friend bool operator==(const ShortText&, const ShortText&) = default;

  /// Whether the bytes from `at` to `end` begin with it. Quicker where 32 can be read.
  bool begins(const char* at, const char* end) const {
#ifdef __SSE2__
    if (static_cast<std::size_t>(end - at) >= kSize) {
      const auto equal = [&](std::size_t from) {
        const __m128i there = _mm_loadu_si128(reinterpret_cast<const __m128i*>(at + from));
        const __m128i here = _mm_loadu_si128(reinterpret_cast<const __m128i*>(bytes_.data() + from));
        return static_cast<std::uint32_t>(_mm_movemask_epi8(_mm_cmpeq_epi8(there, here)));
      };
      return ((equal(0) | equal(16) << 16) & used_) == used_;
    }
#endif
    return static_cast<std::size_t>(end - at) >= size_ && std::memcmp(at, bytes_.data(), size_) == 0;
  }

 private:
  std::array<char, kSize> bytes_{};
  std::uint32_t size_;
  std::uint32_t used_;  // a bit for each byte
};

namespace detail {

#ifdef __SSE2__
/// In 16 bytes of a JSON text: a bit for each one at which it ends, or that is no plain character.
struct TextBlock {
  explicit TextBlock(const char* at) : bytes(_mm_loadu_si128(reinterpret_cast<const __m128i*>(at))) {
    const __m128i control = _mm_cmpeq_epi8(_mm_min_epu8(bytes, _mm_set1_epi8(0x1f)), bytes);
    const __m128i special = _mm_or_si128(_mm_cmpeq_epi8(bytes, _mm_set1_epi8('"')), _mm_cmpeq_epi8(bytes, _mm_set1_epi8('\\')));
    stops = static_cast<unsigned>(_mm_movemask_epi8(_mm_or_si128(control, special)));
    high = static_cast<unsigned>(_mm_movemask_epi8(bytes));
  }
  __m128i bytes;
  unsigned stops;
  unsigned high;  // not ASCII
};
#endif

inline constexpr std::array<std::uint32_t, 8> kPowers = {1, 10, 100, 1000, 10'000, 100'000, 1'000'000, 10'000'000};

inline bool stops_text(char c) { return c == '"' || c == '\\' || static_cast<unsigned char>(c) < 0x20; }

}  // namespace detail

/// The first quote, backslash or control character of a JSON text, or `end`. Clears `ascii` if there is another character before it.
inline const char* find_text_end(const char* at, const char* end, bool& ascii) {
#ifdef __SSE2__
  for (; end - at >= 16; at += 16) {
    const detail::TextBlock block(at);
    if (block.stops != 0) {
      const int plain = std::countr_zero(block.stops);
      if ((block.high & ((1U << plain) - 1)) != 0) ascii = false;
      return at + plain;
    }
    if (block.high != 0) ascii = false;
  }
#endif
  for (; at != end && !detail::stops_text(*at); ++at) {
    if (static_cast<signed char>(*at) < 0) ascii = false;
  }
  return at;
}

/// How many bytes more than the text copy_to_text_end may write.
inline constexpr std::size_t kTextRoom = 16;

/// Copies what is before the end that find_text_end would find, and goes there. Returns the end of the copy.
inline char* copy_to_text_end(const char*& at, const char* end, char* to, bool& ascii) {
#ifdef __SSE2__
  for (; end - at >= 16; at += 16, to += 16) {
    const detail::TextBlock block(at);
    _mm_storeu_si128(reinterpret_cast<__m128i*>(to), block.bytes);
    if (block.stops != 0) {
      const int plain = std::countr_zero(block.stops);
      if ((block.high & ((1U << plain) - 1)) != 0) ascii = false;
      at += plain;
      return to + plain;
    }
    if (block.high != 0) ascii = false;
  }
#endif
  for (; at != end && !detail::stops_text(*at); ++at) {
    if (static_cast<signed char>(*at) < 0) ascii = false;
    *to++ = *at;
  }
  return to;
}

inline constexpr std::uint64_t kEightZeros = 0x3030303030303030;  // "00000000"

/// The number whose digits are the bytes of a word, the lowest first: pairs of digits, then fours, then all eight.
inline std::uint64_t eight_digits(std::uint64_t word) {
  word = word * 10 + (word >> 8);
  return ((word & 0x000000ff000000ff) * 0x000f424000000064 + (word >> 16 & 0x000000ff000000ff) * 0x0000271000000001) >> 32;
}

/// Goes behind the digits at `at`, puts them behind those of `number`, and returns how many there were. With more than 19 in all,
/// `number` is undefined.
inline std::size_t take_digits(const char*& at, const char* end, std::uint64_t& number) {
  const char* const begin = at;
  if constexpr (std::endian::native == std::endian::little) {
    while (end - at >= 8) {
      std::uint64_t word = 0;
      std::memcpy(&word, at, sizeof word);
      word ^= kEightZeros;
      const std::uint64_t others = (word | (word + 0x7676767676767676)) & 0x8080808080808080;
      const auto digits = static_cast<unsigned>(std::countr_zero(others)) / 8;
      if (digits == 0) return static_cast<std::size_t>(at - begin);
      word = eight_digits(word << (64 - 8 * digits));
      at += digits;
      if (digits < 8) {
        number = number * detail::kPowers[digits] + word;
        return static_cast<std::size_t>(at - begin);
      }
      number = number * 100'000'000 + word;
    }
  }
  for (; at != end && *at >= '0' && *at <= '9'; ++at) number = number * 10 + static_cast<std::uint64_t>(*at - '0');
  return static_cast<std::size_t>(at - begin);
}

inline constexpr std::array<double, 23> kPowersOfTen = {1e0,  1e1,  1e2,  1e3,  1e4,  1e5,  1e6,  1e7,  1e8,  1e9,  1e10, 1e11,
                                                        1e12, 1e13, 1e14, 1e15, 1e16, 1e17, 1e18, 1e19, 1e20, 1e21, 1e22};

/// The double nearest to the number with these digits, of which the last `decimals` are behind the point. Empty where one division of two
/// exact numbers does not give it.
inline std::optional<double> exact_decimal(std::uint64_t digits, std::size_t count, std::size_t decimals) {
  constexpr std::uint64_t kExact = std::uint64_t{1} << 53;
  if (count > 19 || digits > kExact) return std::nullopt;
  return static_cast<double>(digits) / kPowersOfTen[decimals];
}

/// As parse_event_time, and faster with times like 2001-01-01T00:47:00Z and 2001-01-01 00:47:00.250.
std::optional<EventTime> read_event_time(std::string_view text);

/// Which of the 64 bytes from `from` on are `c`: a bit for each one that the row has.
inline std::uint64_t find_all(std::string_view row, std::size_t from, char c) {
  std::uint64_t found = 0;
  std::size_t at = from;
#ifdef __SSE2__
  const __m128i wanted = _mm_set1_epi8(c);
  const auto block = [&](std::size_t begin) {
    const __m128i bytes = _mm_loadu_si128(reinterpret_cast<const __m128i*>(row.data() + begin));
    return static_cast<std::uint64_t>(_mm_movemask_epi8(_mm_cmpeq_epi8(bytes, wanted)));
  };
  const std::size_t end = std::min(row.size(), from + 64);
  for (; at + 16 <= end; at += 16) found |= block(at) << (at - from);
  if (at < end && end >= 16) return found | block(end - 16) >> (at + 16 - end) << (at - from);
#endif
  for (; at < std::min(row.size(), from + 64); ++at) found |= static_cast<std::uint64_t>(row[at] == c) << (at - from);
  return found;
}

}  // namespace weir
