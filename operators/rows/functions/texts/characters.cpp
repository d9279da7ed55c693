#include <weir/rows/characters.hpp>

#include <algorithm>
#include <array>
#include <bit>
#include <clocale>
#include <cwctype>
#include <utility>

#ifdef __SSE2__
#include <emmintrin.h>
#endif

#include <weir/base/result.hpp>

namespace weir::rows::characters {

namespace {

constexpr char32_t kFirstSurrogate = 0xd800;
constexpr char32_t kFirstLowSurrogate = 0xdc00;
constexpr char32_t kLastSurrogate = 0xdfff;
constexpr char32_t kFirstOfTwoUnits = 0x10000;

/// The letters whose upper case has several characters, by Unicode's SpecialCasing.txt, in ascending order. Those from U+1F80 to U+1FAF
/// follow a rule, which append_upper has.
constexpr auto kLongCapitals = std::to_array<std::pair<char32_t, std::string_view>>({
    {0x00df, "SS"},
    {0x0149, "\u02bcN"},
    {0x01f0, "J\u030c"},
    {0x0390, "\u0399\u0308\u0301"},
    {0x03b0, "\u03a5\u0308\u0301"},
    {0x0587, "\u0535\u0552"},
    {0x1e96, "H\u0331"},
    {0x1e97, "T\u0308"},
    {0x1e98, "W\u030a"},
    {0x1e99, "Y\u030a"},
    {0x1e9a, "A\u02be"},
    {0x1f50, "\u03a5\u0313"},
    {0x1f52, "\u03a5\u0313\u0300"},
    {0x1f54, "\u03a5\u0313\u0301"},
    {0x1f56, "\u03a5\u0313\u0342"},
    {0x1fb2, "\u1fba\u0399"},
    {0x1fb3, "\u0391\u0399"},
    {0x1fb4, "\u0386\u0399"},
    {0x1fb6, "\u0391\u0342"},
    {0x1fb7, "\u0391\u0342\u0399"},
    {0x1fbc, "\u0391\u0399"},
    {0x1fc2, "\u1fca\u0399"},
    {0x1fc3, "\u0397\u0399"},
    {0x1fc4, "\u0389\u0399"},
    {0x1fc6, "\u0397\u0342"},
    {0x1fc7, "\u0397\u0342\u0399"},
    {0x1fcc, "\u0397\u0399"},
    {0x1fd2, "\u0399\u0308\u0300"},
    {0x1fd3, "\u0399\u0308\u0301"},
    {0x1fd6, "\u0399\u0342"},
    {0x1fd7, "\u0399\u0308\u0342"},
    {0x1fe2, "\u03a5\u0308\u0300"},
    {0x1fe3, "\u03a5\u0308\u0301"},
    {0x1fe4, "\u03a1\u0313"},
    {0x1fe6, "\u03a5\u0342"},
    {0x1fe7, "\u03a5\u0308\u0342"},
    {0x1ff2, "\u1ffa\u0399"},
    {0x1ff3, "\u03a9\u0399"},
    {0x1ff4, "\u038f\u0399"},
    {0x1ff6, "\u03a9\u0342"},
    {0x1ff7, "\u03a9\u0342\u0399"},
    {0x1ffc, "\u03a9\u0399"},
    {0xfb00, "FF"},
    {0xfb01, "FI"},
    {0xfb02, "FL"},
    {0xfb03, "FFI"},
    {0xfb04, "FFL"},
    {0xfb05, "ST"},
    {0xfb06, "ST"},
    {0xfb13, "\u0544\u0546"},
    {0xfb14, "\u0544\u0535"},
    {0xfb15, "\u0544\u053b"},
    {0xfb16, "\u054e\u0546"},
    {0xfb17, "\u0544\u053d"},
});

/// The C library's tables of Unicode, whatever the locale of the process.
locale_t unicode_locale() {
  static auto* const locale = newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
  if (locale == nullptr) throw PermanentFailure("case conversion of non-ASCII letters needs the locale C.UTF-8, which is not installed");
  return locale;
}

bool has_case(char32_t character) { return iswupper_l(character, unicode_locale()) != 0 || iswlower_l(character, unicode_locale()) != 0; }

/// Takes the last character off a text that is not empty.
char32_t take_last(std::string_view& text) {
  std::string_view character = text.substr(previous(text, text.size()));
  text.remove_suffix(character.size());
  return take(character);
}

/// Whether the word goes on to a letter with case, in the direction in which `take_next` reads. As in Java, digits, combining accents and
/// single punctuation marks such as an apostrophe do not end a word.
bool word_has_case(std::string_view text, char32_t (*take_next)(std::string_view&)) {
  for (bool follows_punctuation = false; !text.empty();) {
    const char32_t character = take_next(text);
    if (has_case(character)) return true;
    const bool is_punctuation = std::u32string_view(U"\"'-._").find(character) != std::u32string_view::npos;
    const bool is_within_word = (character >= U'0' && character <= U'9') || (character >= 0x300 && character <= 0x36f);
    if (std::exchange(follows_punctuation, is_punctuation) || !(is_punctuation || is_within_word)) return false;
  }
  return false;
}

}  // namespace

std::size_t count(std::string_view text) {
  if (is_ascii(text)) return text.size();
  return 1 + static_cast<std::size_t>(std::ranges::count_if(text.substr(1), [](char c) { return !continues(c); }));
}

std::string_view first(std::string_view text, std::size_t n) {
  if (n >= text.size()) return text;
  if (is_ascii(text.substr(0, n + 1))) return text.substr(0, n);
  std::size_t at = 0;
  for (; n > 0 && at < text.size(); --n) at = next(text, at);
  return text.substr(0, at);
}

std::string_view last(std::string_view text, std::size_t n) {
  if (n >= text.size()) return text;
  if (is_ascii(text.substr(text.size() - n))) return text.substr(text.size() - n);
  std::size_t at = text.size();
  for (; n > 0 && at > 0; --n) at = previous(text, at);
  return text.substr(at);
}

char32_t take(std::string_view& text) {
  const auto lead = static_cast<unsigned char>(text[0]);
  const std::size_t size = lead < 0xc2 ? 1 : lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : lead < 0xf5 ? 4 : 1;
  char32_t character = size == 1 ? lead : lead & (0x7fU >> size);
  std::size_t taken = 1;
  for (; taken < size && taken < text.size() && continues(text[taken]); ++taken) character = character << 6 | (text[taken] & 0x3f);
  text.remove_prefix(taken);
  constexpr std::array<char32_t, 5> kLeast{0, 0, 0x80, 0x800, kFirstOfTwoUnits};
  if (size == 1) return lead < 0x80 ? character : kReplacement;
  const bool is_surrogate = character >= kFirstSurrogate && character <= kLastSurrogate;
  return taken < size || character < kLeast[size] || character > 0x10ffff || is_surrogate ? kReplacement : character;
}

void append_valid(std::string& out, std::string_view bytes) {
  if (is_ascii(bytes)) out += std::exchange(bytes, {});
  while (!bytes.empty()) append(out, take(bytes));
}

namespace {

/// Compares the whole pattern only where its first and last byte and two bytes between them match, testing 16 positions at a time (Muła,
/// "SIMD-friendly algorithms for substring searching"). `part` must have at least two bytes.
std::size_t find_by_ends(std::string_view text, std::string_view part, std::size_t from) {
#ifdef __SSE2__
  constexpr std::size_t kPlaces = sizeof(__m128i);
  if (text.size() - from < part.size() + kPlaces - 1) return text.find(part, from);
  const auto test_of = [text, part](std::size_t index) {
    return [bytes = text.data() + index, wanted = _mm_set1_epi8(part[index])](std::size_t at) {
      return _mm_cmpeq_epi8(_mm_loadu_si128(reinterpret_cast<const __m128i*>(bytes + at)), wanted);
    };
  };
  const auto first_fits = test_of(0);
  const auto early_fits = test_of(part.size() / 3);
  const auto late_fits = test_of(2 * part.size() / 3);
  const auto last_fits = test_of(part.size() - 1);
  const std::size_t last = text.size() - part.size() - (kPlaces - 1);
  for (std::size_t at = from;; at = std::min(at + kPlaces, last)) {
    auto places = static_cast<unsigned>(_mm_movemask_epi8(first_fits(at) & early_fits(at) & late_fits(at) & last_fits(at)));
    for (; places != 0; places &= places - 1) {
      const std::size_t place = at + static_cast<std::size_t>(std::countr_zero(places));
      if (text.substr(place, part.size()) == part) return place;
    }
    if (at == last) return std::string_view::npos;
  }
#else
  return text.find(part, from);
#endif
}

}  // namespace

std::size_t find(std::string_view text, std::string_view part, std::size_t from) {
  constexpr std::size_t kShortBytes = 16;  // up to this length the SIMD search beats the setup of memmem
  if (part.size() == 1) return text.find(part[0], from);
  if (part.empty() || from >= text.size()) return text.find(part, from);
  if (part.size() <= kShortBytes) return find_by_ends(text, part, from);
  const void* const found = memmem(text.data() + from, text.size() - from, part.data(), part.size());
  return found == nullptr ? std::string_view::npos : static_cast<std::size_t>(static_cast<const char*>(found) - text.data());
}

std::string_view trimmed(std::string_view text) {
  while (!text.empty() && static_cast<unsigned char>(text.front()) <= ' ') text.remove_prefix(1);
  while (!text.empty() && static_cast<unsigned char>(text.back()) <= ' ') text.remove_suffix(1);
  return text;
}

bool starts_without_case(std::string_view text, std::string_view ascii_start) {
  return std::ranges::equal(text.substr(0, ascii_start.size()), ascii_start, {}, lower, lower);
}

void append_upper(std::string& out, std::string_view text) {
  while (!text.empty()) {
    const char32_t character = take(text);
    if (character < 0x80) {
      out += upper(static_cast<char>(character));
      continue;
    }
    if (character >= 0x1f80 && character <= 0x1faf) {  // alpha, eta and omega with a subscript iota, which becomes a letter
      constexpr std::array<char32_t, 3> kFirstCapitals{0x1f08, 0x1f28, 0x1f68};
      append(out, kFirstCapitals[(character - 0x1f80) / 16] + character % 8);
      out += "\u0399";
      continue;
    }
    const auto* const known = std::ranges::lower_bound(kLongCapitals, character, {}, [](const auto& entry) { return entry.first; });
    if (known != kLongCapitals.end() && known->first == character) out += known->second;
    else append(out, towupper_l(character, unicode_locale()));
  }
}

void append_lower(std::string& out, std::string_view text) {
  for (std::string_view rest = text; !rest.empty();) {
    const std::string_view before = text.substr(0, text.size() - rest.size());
    const char32_t character = take(rest);
    if (character < 0x80) out += lower(static_cast<char>(character));
    else if (character == U'İ') out += "i\u0307";
    else if (character == U'Σ' && word_has_case(before, &take_last) && !word_has_case(rest, &take)) out += "ς";
    else append(out, towlower_l(character, unicode_locale()));
  }
}

void append_simple_upper(std::string& out, std::string_view text) {
  while (!text.empty()) append(out, towupper_l(take(text), unicode_locale()));
}

void append_simple_lower(std::string& out, std::string_view text) {
  while (!text.empty()) append(out, towlower_l(take(text), unicode_locale()));
}

int compare_as_utf16(std::string_view a, std::string_view b) {
  const auto [in_a, in_b] = std::ranges::mismatch(a, b);
  if (in_a == a.end() || in_b == b.end()) return (in_a != a.end() ? 1 : 0) - (in_b != b.end() ? 1 : 0);
  // Characters from U+E000 to U+FFFF, which begin with these two bytes, come after surrogates.
  const auto rank = [](char c) { return static_cast<unsigned char>(c) + (c == '\xee' || c == '\xef' ? 0x100 : 0); };
  return rank(*in_a) - rank(*in_b);
}

std::uint32_t java_hash(std::string_view text) {
  const auto hash_of_units = [](const auto& units) {
    std::uint32_t hash = 0;
    for (const auto unit : units) hash = hash * 31 + static_cast<std::uint32_t>(unit);
    return hash;
  };
  return is_ascii(text) ? hash_of_units(text) : hash_of_units(to_utf16(text));
}

std::u16string to_utf16(std::string_view text) {
  std::u16string units;
  while (!text.empty()) {
    const char32_t character = take(text);
    if (character >= kFirstOfTwoUnits) units += static_cast<char16_t>(kFirstSurrogate + ((character - kFirstOfTwoUnits) >> 10));
    units += static_cast<char16_t>(character >= kFirstOfTwoUnits ? kFirstLowSurrogate + (character & 0x3ff) : character);
  }
  return units;
}

void append_utf16(std::string& out, std::u16string_view units, char32_t lone) {
  for (std::size_t i = 0; i < units.size(); ++i) {
    const char32_t unit = units[i];
    const bool is_pair = is_high_surrogate(unit) && i + 1 < units.size() && is_low_surrogate(units[i + 1]);
    if (is_pair) append(out, code_point_of_pair(unit, units[++i]));
    else append(out, is_high_surrogate(unit) || is_low_surrogate(unit) ? lone : unit);
  }
}

}  // namespace weir::rows::characters
