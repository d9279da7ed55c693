// Skips a number or a word of JSON, and checks it. Each function returns the value's end, or null for what is not JSON or is
// rare. A number may be only the beginning of what stands there: the caller checks what follows. 96 bytes after the row must be readable.
#pragma once

#include <algorithm>

#include <weir/connectors/byte_masks.hpp>
#include <weir/connectors/json_usual.hpp>
#include <weir/encoding/ascii.hpp>

namespace weir::json_skipping {

/// The bit after null, true or false; otherwise 0.
inline std::uint64_t behind_word(const char* at) {
  struct Word {
    std::uint64_t bytes = 1;  // nothing equals this within an empty mask
    std::uint64_t mask = 0;
    std::uint64_t behind = 0;
  };
  static constexpr auto kByFirstLetter = [] {
    std::array<Word, 32> words{};
    for (const std::string_view word : {"null", "true", "false"}) {
      std::array<char, 8> bytes{};
      std::ranges::copy(word, bytes.begin());
      words[word[0] & 31] = {std::bit_cast<std::uint64_t>(bytes), (std::uint64_t{1} << 8 * word.size()) - 1,
                             std::uint64_t{1} << word.size()};
    }
    return words;
  }();
  std::uint64_t bytes = 0;
  std::memcpy(&bytes, at, sizeof bytes);
  const Word& word = kByFirstLetter[bytes & 31];
  return word.behind & (0 - std::uint64_t{(bytes & word.mask) == word.bytes});
}

inline const char* word(const char* at) {
  const std::uint64_t behind = behind_word(at);
  return behind == 0 ? nullptr : at + std::countr_zero(behind);
}

/// Whether what follows a backslash is an escape. Half a surrogate pair is one, as for all of Weir's readers.
inline bool is_escape(const char* at) { return *at == 'u' ? usual_json::code_unit(at + 1) >= 0 : usual_json::unescaped(*at) != '\0'; }

/// Among 32 bytes.
template <class Masks>
std::uint64_t digits(const char* at) {
  return Masks::half_below(at, -128 + 10, -128 + '0');
}

/// A whole number without a sign.
template <class Masks>
const char* count(const char* at) {
  const std::size_t size = Masks::lowest(~digits<Masks>(at));
  const bool goes_on = at[size] == '.' || (at[size] | 0x20) == 'e';
  return size == 0 || std::size_t{*at == '0'} * size > 1 || goes_on ? nullptr : at + size;
}

/// From behind the letter. With two digits at most, the number is within the range of a double.
inline const char* exponent(const char* at) {
  at += int{*at == '-' || *at == '+'};
  return ascii::is_digit(*at) ? at + 1 + int{ascii::is_digit(at[1])} : nullptr;
}

/// Any number or word, without a branch on which it is.
template <class Masks>
const char* scalar(const char* at) {
  const std::uint64_t found = digits<Masks>(at);
  const std::uint64_t points = Masks::half_equal(at, '.') & found >> 1;
  const unsigned sign = unsigned{*at == '-'};
  const std::uint64_t first = found & (1U << sign);
  const std::uint64_t behind_whole = (found + first) & ~found;  // a carry runs through the digits; none if there are none
  const std::uint64_t taken = found | (points & behind_whole);
  const std::uint64_t behind_number = (taken + first) & ~taken;
  if ((unsigned{at[sign] == '0'} & found >> (sign + 1)) != 0) return nullptr;
  const std::uint64_t behind = behind_number | behind_word(at);
  if (behind == 0) return nullptr;
  at += Masks::lowest(behind);
  if ((*at | 0x20) != 'e') [[likely]]
    return at;
  return behind_number != 0 ? exponent(at + 1) : nullptr;
}

}  // namespace weir::json_skipping
