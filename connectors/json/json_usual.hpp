// Most values in JSON rows are whole numbers without a sign, and texts in ASCII. Reading them costs little but for the branches that the
// processor guesses wrong, so these functions look at many bytes at once and do not ask where the row ends.
//
// Each takes the beginning of a value and returns its end; or null, having changed nothing, and then JsonValues (json_values.hpp) reads it.
// kPadding bytes behind the row must be readable. A value that ends among them is none: the caller checks that.
#pragma once

#include <array>
#include <bit>
#include <cstring>

#include <weir/connectors/text_scan.hpp>
#include <weir/record/text.hpp>

namespace weir::usual_json {

inline constexpr std::size_t kBlock = 16;   // bytes that one instruction looks at
inline constexpr std::size_t kWindow = 64;  // bytes of a long text that one branch decides on
inline constexpr std::size_t kPadding = kWindow + 2 * kBlock;

#ifdef __SSE2__
inline __m128i block_at(const char* at) { return _mm_loadu_si128(reinterpret_cast<const __m128i*>(at)); }

/// A bit for each byte of a block that is a quote, a backslash, a control character, or not ASCII.
inline std::uint64_t stops(const char* at) {
  const __m128i bytes = block_at(at);
  // With bit 1 flipped a quote comes right behind the control characters; what is not ASCII is negative.
  const __m128i low = _mm_cmplt_epi8(_mm_xor_si128(bytes, _mm_set1_epi8(2)), _mm_set1_epi8(0x21));
  return static_cast<unsigned>(_mm_movemask_epi8(_mm_or_si128(low, _mm_cmpeq_epi8(bytes, _mm_set1_epi8('\\')))));
}

/// With how many digits a block begins.
inline unsigned count_digits(const char* at) {
  const __m128i bytes = block_at(at);
  const __m128i digits = _mm_and_si128(_mm_cmpgt_epi8(bytes, _mm_set1_epi8('0' - 1)), _mm_cmplt_epi8(bytes, _mm_set1_epi8('9' + 1)));
  return static_cast<unsigned>(std::countr_one(static_cast<unsigned>(_mm_movemask_epi8(digits))));
}
#else  // every byte is a stop and none a digit, so JsonValues reads nearly all values
inline std::uint64_t stops(const char*) { return 1; }
inline unsigned count_digits(const char*) { return 0; }
#endif

/// Up to 15 digits.
inline const char* skip_number(const char* at) {
  const unsigned digits = count_digits(at);
  if (digits == 0 || digits == kBlock || (*at == '0' && digits > 1)) return nullptr;
  at += digits;
  return *at == '.' || *at == 'e' || *at == 'E' ? nullptr : at;
}

/// Of what skip_number has found.
inline std::int64_t number(const char* at, const char* end) {
  const auto value = [](const char* from, unsigned digits) {
    std::uint64_t word = 0;
    std::memcpy(&word, from, sizeof word);
    return static_cast<std::int64_t>(eight_digits((word ^ kEightZeros) << (64 - 8 * digits)));
  };
  const auto digits = static_cast<unsigned>(end - at);
  return digits <= 8 ? value(at, digits) : value(at, digits - 8) * 100'000'000 + value(end - 8, 8);
}

/// What a character behind a backslash stands for; zero unless that is one character.
inline char unescaped(char escaped) {
  static constexpr std::array<char, 256> kMeanings = [] {
    std::array<char, 256> plain{};
    for (const char c : {'"', '\\', '/'}) plain[static_cast<unsigned char>(c)] = c;
    plain['b'] = '\b';
    plain['f'] = '\f';
    plain['n'] = '\n';
    plain['r'] = '\r';
    plain['t'] = '\t';
    return plain;
  }();
  return kMeanings[static_cast<unsigned char>(escaped)];
}

/// Goes from within a text behind its closing quote. Calls `plain(from, size)` with up to a window of characters that stand for themselves,
/// and `escaped(character)` with the others.
template <class Plain, class Escaped>
[[gnu::always_inline]] inline const char* walk_text(const char* at, const char* end, Plain plain, Escaped escaped) {
  while (at < end) {
    const std::uint64_t found = stops(at) | stops(at + 16) << 16 | stops(at + 32) << 32 | stops(at + 48) << 48;
    const auto size = static_cast<std::size_t>(std::countr_zero(found));
    plain(at, size);
    at += size;
    if (*at == '"') return at + 1;
    if (found == 0) continue;
    const char meant = *at == '\\' ? unescaped(at[1]) : '\0';
    if (meant == '\0') break;
    escaped(meant);
    at += 2;
  }
  return nullptr;
}

/// With how many characters that stand for themselves a block begins.
inline unsigned count_plain(const char* at) { return static_cast<unsigned>(std::countr_zero(stops(at) | 1U << kBlock)); }

/// A text or a number; `end` is that of the row.
[[gnu::always_inline]] inline const char* skip(const char* at, const char* end) {
  if (*at != '"') return skip_number(at);
  at += 1 + count_plain(at + 1);
  const auto ignore = [](auto...) {};
  return *at == '"' ? at + 1 : walk_text(at, end, ignore, ignore);
}

/// Writes the characters at once where they will stay.
[[gnu::always_inline]] inline const char* read_text(const char* at, const char* end, Text& text) {
  if (*at++ != '"') return nullptr;
  const unsigned first = count_plain(at);
  if (first <= Text::kInside && at[first] == '"') {
    text = Text::inside(at, first);
    return at + first + 1;
  }
  char* const begin = Text::room(static_cast<std::size_t>(end + kPadding - at));
  if (begin == nullptr) return nullptr;
  std::memcpy(begin, at, kBlock);
  char* to = begin + first;
  const auto copy = [&](const char* from, std::size_t size) {
    std::memcpy(to, from, kWindow);
    to += size;
  };
  at = walk_text(at + first, end, copy, [&](char meant) { *to++ = meant; });
  if (at != nullptr) text = Text::written(begin, static_cast<std::size_t>(to - begin));
  return at;
}

}  // namespace weir::usual_json
