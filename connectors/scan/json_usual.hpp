// Most values in JSON rows are whole numbers without a sign, and texts in ASCII. Reading them costs little but for the branches that the
// processor guesses wrong, so these functions look at many bytes at once and do not ask where the row ends.
//
// Each takes the beginning of a value and returns its end; or null, having changed nothing, and then JsonValues (json_values.hpp) reads it.
// kPadding bytes behind the row must be readable. A value that ends among them is none: the caller checks that.
#pragma once

#include <array>
#include <bit>
#include <charconv>
#include <cstring>

#include <weir/connectors/byte_masks.hpp>
#include <weir/encoding/json_tokens.hpp>
#include <weir/encoding/text_scan.hpp>
#include <weir/record/text.hpp>

namespace weir::usual_json {

inline constexpr std::size_t kBlock = 16;   // bytes that one instruction looks at
inline constexpr std::size_t kWindow = 64;  // bytes of a long text that one branch decides on
inline constexpr std::size_t kPadding = 2 * kWindow + kBlock;

#ifdef __SSE2__
inline __m128i block_at(const char* at) { return _mm_loadu_si128(reinterpret_cast<const __m128i*>(at)); }

/// A bit for each byte of a block that is a quote, a backslash, a control character, or not ASCII.
inline std::uint64_t stops(const char* at) {
  const __m128i bytes = block_at(at);
  // With bit 1 flipped a quote comes right behind the control characters; what is not ASCII is negative.
  const __m128i low = _mm_cmplt_epi8(_mm_xor_si128(bytes, _mm_set1_epi8(2)), _mm_set1_epi8(0x21));
  return static_cast<unsigned>(_mm_movemask_epi8(_mm_or_si128(low, _mm_cmpeq_epi8(bytes, _mm_set1_epi8('\\')))));
}

/// A bit for each byte of a block that is a digit, or that is `c`.
inline unsigned digit_bits(const char* at) {
  const __m128i shifted = _mm_xor_si128(block_at(at), _mm_set1_epi8(-128 + '0'));
  return static_cast<unsigned>(_mm_movemask_epi8(_mm_cmplt_epi8(shifted, _mm_set1_epi8(-128 + 10))));
}
inline unsigned equal_bits(const char* at, char c) {
  return static_cast<unsigned>(_mm_movemask_epi8(_mm_cmpeq_epi8(block_at(at), _mm_set1_epi8(c))));
}
#else  // every byte is a stop, so JsonValues reads the texts
inline std::uint64_t stops(const char*) { return 1; }
inline unsigned digit_bits(const char* at) { return PortableMasks::half_below(at, -128 + 10, -128 + '0') & 0xffff; }
inline unsigned equal_bits(const char* at, char c) { return PortableMasks::half_equal(at, c) & 0xffff; }
#endif

/// With how many digits a block begins.
inline unsigned count_digits(const char* at) { return static_cast<unsigned>(std::countr_one(digit_bits(at))); }

inline std::uint64_t window_stops(const char* at) { return stops(at) | stops(at + 16) << 16 | stops(at + 32) << 32 | stops(at + 48) << 48; }

/// Up to 15 digits.
inline const char* skip_number(const char* at) {
  const unsigned digits = count_digits(at);
  if (digits == 0 || digits == kBlock || (*at == '0' && digits > 1)) return nullptr;
  at += digits;
  return *at == '.' || *at == 'e' || *at == 'E' ? nullptr : at;
}

/// Of what skip_number has found.
[[gnu::always_inline]] inline std::int64_t number(const char* at, const char* end) {
  return PortableMasks::number(at, static_cast<unsigned>(end - at), static_cast<unsigned>(end - at));
}

inline bool has_exponent(const char* behind) { return (*behind | 0x20) == 'e'; }

/// What read_count() leaves: a sign, or many digits.
[[gnu::noinline]] inline const char* read_rare_integer(const char* at, std::int64_t& integer) {
  constexpr std::size_t kMostBytes = 21;
  const char* const first = at + int{*at == '-'};
  const auto [end, error] = std::from_chars(at, at + kMostBytes, integer);
  return error != std::errc() || (*first == '0' && end > first + 1) ? nullptr : end;
}

template <class Integer>
[[gnu::always_inline]] inline bool store_integer(std::int64_t wide, void* integer) {
  const auto narrow = static_cast<Integer>(wide);
  if (narrow == wide) std::memcpy(integer, &narrow, sizeof narrow);
  return narrow == wide;
}

/// Up to 15 digits. A fraction or an exponent may follow this and the next: the caller checks that.
template <class Integer, class Masks = PortableMasks>
[[gnu::always_inline]] inline const char* read_count(const char* at, void* integer) {
  const auto digits = static_cast<unsigned>(__builtin_ctz(~digit_bits(at)));
  if (digits - 1 >= kBlock - 1 || unsigned{*at == '0'} * digits > 1) return nullptr;
  return store_integer<Integer>(Masks::number(at, digits, digits), integer) ? at + digits : nullptr;
}

template <class Integer, class Masks = PortableMasks>
[[gnu::always_inline]] inline const char* read_integer(const char* at, void* integer) {
  if (const char* const end = read_count<Integer, Masks>(at, integer)) [[likely]]
    return end;
  std::int64_t rare = 0;
  const char* const end = read_rare_integer(at, rare);
  return end != nullptr && store_integer<Integer>(rare, integer) ? end : nullptr;
}

/// A number as units of its last digit.
struct Digits {
  const char* end = nullptr;
  std::int64_t units = 0;
  unsigned scale = 0;
  bool minus = false;
};

/// Up to 15 characters, whose digits a double holds exactly, without an exponent.
template <class Masks = PortableMasks>
[[gnu::always_inline]] inline Digits digits_at(const char* at) {
  const unsigned minus = *at == '-' ? 1 : 0;
  const unsigned digits = digit_bits(at);
  const unsigned behind_whole = ((digits | minus) + 1) & ~(digits | minus);
  const unsigned point = behind_whole & equal_bits(at, '.') & digits >> 1;
  const auto size = static_cast<unsigned>(std::countr_one(digits | minus | point));
  const unsigned whole = static_cast<unsigned>(std::countr_zero(behind_whole)) - minus;
  const char* const end = at + size;
  if (whole == 0 || size == kBlock || unsigned{at[minus] == '0'} * whole > 1 || *end == '.' || has_exponent(end)) return {};
  const unsigned count = size - minus - (point != 0 ? 1 : 0);
  return {end, Masks::number(at + minus, whole, count), count - whole, minus != 0};
}

/// What digits_at() leaves: up to 15 digits before the point, and up to 31 behind it.
[[gnu::noinline]] inline const char* read_long_real(const char* at, double& real) {
  const char* end = at + int{*at == '-'};
  const unsigned whole = count_digits(end);
  if (whole == 0 || whole == kBlock || (*end == '0' && whole > 1) || end[whole] != '.') return nullptr;
  end += whole + 1;
  unsigned decimals = count_digits(end);
  if (decimals == kBlock) decimals += count_digits(end + kBlock);
  end += decimals;
  if (decimals % (2 * kBlock) == 0 || has_exponent(end)) return nullptr;
  return std::from_chars(at, end, real).ec == std::errc() ? end : nullptr;
}

template <class Masks = PortableMasks>
[[gnu::always_inline]] inline const char* read_short_real(const char* at, double& real) {
  const Digits digits = digits_at<Masks>(at);
  if (digits.end == nullptr || (digits.units | int{!digits.minus}) == 0) return nullptr;  // -0 is the integer 0, but -0.0 has its sign
  real = static_cast<double>((digits.units ^ -std::int64_t{digits.minus}) + int{digits.minus}) / kPowersOfTen[digits.scale];
  return digits.end;
}

template <class Masks = PortableMasks>
[[gnu::always_inline]] inline const char* read_real(const char* at, double& real) {
  const char* const end = read_short_real<Masks>(at, real);
  return end != nullptr ? end : read_long_real(at, real);
}

[[gnu::always_inline]] inline const char* read_boolean(const char* at, void* boolean) {
  const bool yes = *at == 't';
  if ((int{std::memcmp(at, "true", 4) == 0} | int{std::memcmp(at, "false", 5) == 0}) == 0) return nullptr;
  std::memcpy(boolean, &yes, sizeof yes);
  return at + 5 - int{yes};
}

inline char unescaped(char escaped) { return json_unescaped(escaped); }
inline std::int32_t code_unit(const char* at) { return json_code_unit(at); }

/// Goes from within a text behind its closing quote. Calls `plain(from, size)` with up to a window of characters that stand for themselves,
/// and `escaped(character)` with the others.
template <class Plain, class Escaped>
[[gnu::always_inline]] inline const char* walk_text(const char* at, const char* end, Plain plain, Escaped escaped) {
  while (at < end) {
    const std::uint64_t found = window_stops(at);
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

/// What skip_number leaves: null, and a number with a sign or with up to 31 decimals.
inline const char* skip_real(const char* at) {
  if (std::memcmp(at, "null", 4) == 0) return at + 4;
  at += int{*at == '-'};
  const unsigned whole = count_digits(at);
  if (at[whole] != '.') return skip_number(at);
  if (whole == 0 || (*at == '0' && whole > 1)) return nullptr;
  at += whole + 1;
  unsigned decimals = count_digits(at);
  if (decimals == kBlock) decimals += count_digits(at + kBlock);
  return decimals % (2 * kBlock) == 0 || (at[decimals] | 0x20) == 'e' ? nullptr : at + decimals;
}

/// A text, a number or null; `end` is that of the row.
[[gnu::always_inline]] inline const char* skip(const char* at, const char* end) {
  if (*at != '"') {
    const char* const behind = skip_number(at);
    return behind != nullptr ? behind : skip_real(at);
  }
  at += 1 + count_plain(at + 1);
  const auto ignore = [](auto...) {};
  return *at == '"' ? at + 1 : walk_text(at, end, ignore, ignore);
}

/// Validates and skips any value that is nested at most `depth` deep.
inline bool skip_value(JsonTokens& in, int depth) {
  if (const char* const after = skip(in.at(), in.end()); after != nullptr && after <= in.end()) {
    in.go_to(after);
    return true;
  }
  JsonToken ignored;
  switch (in.peek()) {
    case '{': return depth > 0 && in.elements('{', '}', [&] { return in.member_name(ignored.text) && skip_value(in, depth - 1); });
    case '[': return depth > 0 && in.elements('[', ']', [&] { return skip_value(in, depth - 1); });
    default: return in.read_scalar(ignored);
  }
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
