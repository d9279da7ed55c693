#include <weir/rows/like_pattern.hpp>

#include <array>
#include <utility>

#include <weir/rows/characters.hpp>
#include <weir/rows/kernel.hpp>

namespace weir::rows {

namespace {

std::string_view take_pattern_character(std::string_view& rest) {
  const std::string_view character = rest.empty() ? rest : rest.substr(0, characters::next(rest, 0));
  rest.remove_prefix(character.size());
  return character;
}

/// Consumes the character after an escape character.
std::string_view take_escaped(std::string_view& rest, std::string_view escape, std::string_view special) {
  const std::string_view character = take_pattern_character(rest);
  if (character != escape && (character.size() != 1 || special.find(character[0]) == std::string_view::npos))
    throw ValueError("the escape character " + std::string(escape) + " must be followed by itself or by one of " + std::string(special));
  return character;
}

bool ends_line(std::string_view character) {
  return character == "\n" || character == "\r" || character == "\u0085" || character == "\u2028" || character == "\u2029";
}

/// Consumes a class such as [:DIGIT:], and returns its equivalent inside a Java character class. Empty if there is no such class.
std::string_view take_named_class(std::string_view& rest) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 7> kClasses{{{"[:alpha:]", "\\p{Alpha}"},
                                                                                   {"[:upper:]", "\\p{Upper}"},
                                                                                   {"[:lower:]", "\\p{Lower}"},
                                                                                   {"[:digit:]", "\\d"},
                                                                                   {"[:space:]", " "},
                                                                                   {"[:whitespace:]", "\\s"},
                                                                                   {"[:alnum:]", "\\p{Alnum}"}}};
  for (const auto& [name, meaning] : kClasses) {
    if (!characters::starts_without_case(rest, name)) continue;
    rest.remove_prefix(name.size());
    return meaning;
  }
  return {};
}

}  // namespace

LikePattern::LikePattern(std::string_view pattern, std::string_view escape) : pieces_(1) {
  while (!pattern.empty()) {
    const std::string_view character = take_pattern_character(pattern);
    Piece& piece = pieces_.back();
    if (character == "%" && character != escape) {
      pieces_.emplace_back();
      continue;
    }
    ++piece.characters;
    if (character == escape) piece.texts.back() += take_escaped(pattern, escape, "%_");
    else if (character == "_") piece.texts.emplace_back();
    else piece.texts.back() += character;
  }
}

std::size_t LikePattern::Piece::end_from(std::string_view text, std::size_t at) const {
  if (characters == 0) return at;
  std::string_view rest = text.substr(at);
  for (const std::string& expected : texts) {
    if (&expected != texts.data() && (rest.empty() || ends_line(take_pattern_character(rest)))) return std::string_view::npos;
    if (!rest.starts_with(expected)) return std::string_view::npos;
    rest.remove_prefix(expected.size());
  }
  return text.size() - rest.size();
}

std::size_t LikePattern::Piece::first_end_from(std::string_view text, std::size_t at) const {
  for (; (at = characters::find(text, texts[0], at)) != std::string_view::npos; at = characters::next(text, at)) {
    const std::size_t end = texts.size() == 1 ? at + texts[0].size() : end_from(text, at);
    if (end != std::string_view::npos) return end;
  }
  return at;
}

bool LikePattern::matches(std::string_view text) const {
  std::size_t at = pieces_[0].end_from(text, 0);
  if (pieces_.size() == 1) return at == text.size();
  for (std::size_t i = 1; i + 1 < pieces_.size() && at != std::string_view::npos; ++i) at = pieces_[i].first_end_from(text, at);
  if (at == std::string_view::npos || pieces_.back().characters == 0) return at != std::string_view::npos;
  const std::string_view end = characters::last(text.substr(at), pieces_.back().characters);
  return pieces_.back().end_from(end, 0) == end.size();
}

std::string regex_of_similar(std::string_view pattern, std::string_view escape) {
  std::string regex = "\\A(?:";
  for (bool in_class = false; !pattern.empty();) {
    if (const std::string_view named = in_class ? take_named_class(pattern) : ""; !named.empty()) {
      regex += named;
      continue;
    }
    const std::string_view character = take_pattern_character(pattern);
    if (character == escape) regex.append("\\Q").append(take_escaped(pattern, escape, "[]()|^-+*_%?{}")) += "\\E";
    else if (character == "\\" || character == "$") regex.append("\\") += character;
    else if (character == "%" && !in_class) regex += "(?s:.*)";
    else if (character == "_" && !in_class) regex += '.';
    else regex += character;
    if (character == "[" || character == "]") in_class = character == "[";
  }
  return regex + ")\\z";
}

}  // namespace weir::rows
