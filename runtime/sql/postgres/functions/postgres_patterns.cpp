#include <weir/sql/postgres_patterns.hpp>

#include <tuple>
#include <utility>

#include <weir/rows/characters.hpp>
#include <weir/rows/kernel.hpp>

namespace weir::sql {
namespace {

/// Returns an empty string at the end of the text.
std::string_view take_character(std::string_view& text) {
  const std::string_view character = rows::characters::first(text, 1);
  text.remove_prefix(character.size());
  return character;
}

bool begins_with_one_of(std::string_view text, std::string_view bytes) { return !text.empty() && text.find_first_of(bytes) == 0; }

[[noreturn]] void refuse_in_regex(const std::string& what) {
  throw rows::ValueError(sqlstate::kFeatureNotSupported, "Weir does not support " + what + " in a PostgreSQL regular expression");
}

/// Consumes and translates what follows a backslash.
std::string java_escape(std::string_view& rest) {
  const std::string character(take_character(rest));
  if (character == "d" || character == "D") return character == "d" ? "[0-9]" : "[^0-9]";
  if (character == "y" || character == "Z") return character == "y" ? "\\b" : "\\z";
  if (character == "m" || character == "M") return character == "m" ? R"(\b(?=\w))" : R"(\b(?<=\w))";
  const bool is_special = rows::characters::is_letter(character[0]) || rows::characters::is_digit(character[0]);
  if (is_special && !begins_with_one_of(character, "sSwWtnrfA")) refuse_in_regex('\\' + character);
  return '\\' + character;
}

/// Consumes and translates what follows the opening bracket of a character class.
std::string java_class(std::string_view& rest) {
  std::string out = "[";
  if (rest.starts_with('^')) out += take_character(rest);
  if (rest.starts_with(']')) out += take_character(rest);
  for (std::string_view character; character != "]" && !rest.empty();) {
    character = take_character(rest);
    if (character == "[" && begins_with_one_of(rest, ":.=")) {
      const std::size_t end = rest.find(":]", 2);
      if (rest[0] != ':' || end == std::string_view::npos) refuse_in_regex('[' + std::string(rest));
      if (rest.starts_with(":digit:]")) out += "0-9";
      else out.append("\\p{").append(1, rows::characters::upper(rest[1])).append(rest.substr(2, end - 2)) += '}';
      rest.remove_prefix(end + 2);
    } else if (character == "\\") {
      out += java_escape(rest);
    } else {
      out.append(character == "[" || character == "&" ? "\\" : "") += character;
    }
  }
  return out;
}

struct JavaRegex {
  std::string text = "(?sU)";
  bool has_lazy = false;    // a non-greedy quantifier
  bool has_greedy = false;  // a greedy quantifier, a quantified group or an alternative
};

JavaRegex java_regex(std::string_view rest) {
  JavaRegex regex;
  std::string& out = regex.text;
  while (!rest.empty()) {
    const std::string_view character = take_character(rest);
    const bool has_options = character == "(" && rest.starts_with('?') && !rest.starts_with("?i)");
    if (has_options && !begins_with_one_of(rest.substr(rest.starts_with("?<") ? 2 : 1), ":=!")) refuse_in_regex('(' + std::string(rest));
    if (begins_with_one_of(character, "*+?}") && rest.starts_with('+')) refuse_in_regex("repeated quantifiers");
    if (begins_with_one_of(character, "*+?}|")) (rest.starts_with('?') ? regex.has_lazy : regex.has_greedy) = true;
    if (character == ")" && begins_with_one_of(rest, "*+?{")) regex.has_greedy = true;
    if (character == "\\") out += java_escape(rest);
    else if (character == "[") out += java_class(rest);
    else out += character == "$" ? "\\z" : character;
    if (begins_with_one_of(character, "(*+?}") && rest.starts_with('?')) out += take_character(rest);
  }
  return regex;
}

}  // namespace

bool postgres_like(std::string_view text, std::string_view pattern, std::string_view escape) {
  if (rows::characters::count(escape) > 1) throw rows::ValueError(sqlstate::kInvalidEscape, "ESCAPE takes at most one character");
  std::optional<std::pair<std::string_view, std::string_view>> retry;  // the text and the pattern after the latest %
  while (!text.empty() || !pattern.empty()) {
    std::string_view wanted = take_character(pattern);
    const bool is_escaped = !escape.empty() && wanted == escape;
    if (is_escaped && pattern.empty())
      throw rows::ValueError(sqlstate::kInvalidEscape, "a LIKE pattern must not end with the escape character");
    if (is_escaped) wanted = take_character(pattern);
    if (!is_escaped && wanted == "%") {
      if (pattern.empty()) return true;
      retry = {text, pattern};
    } else if (const std::string_view found = take_character(text); found != wanted && (is_escaped || wanted != "_" || found.empty())) {
      if (!retry || take_character(retry->first).empty()) return false;
      std::tie(text, pattern) = *retry;
    }
  }
  return true;
}

std::string posix_of_similar(std::string_view pattern, std::string_view escape) {
  if (rows::characters::count(escape) > 1) throw rows::ValueError(sqlstate::kInvalidEscape, "ESCAPE takes at most one character");
  std::string out = "^(?:";
  for (bool in_class = false; !pattern.empty();) {
    const std::string_view character = take_character(pattern);
    if (character == escape) {
      if (pattern.starts_with('"')) refuse_in_regex("an escaped double quote");
      out.append("\\") += take_character(pattern);
    } else if (!in_class && begins_with_one_of(character, "%_")) {
      out += character == "%" ? ".*" : ".";
    } else {
      out.append(begins_with_one_of(character, in_class ? "\\" : "\\.^$") ? "\\" : "") += character;
      if (begins_with_one_of(character, "[]")) in_class = character == "[";
    }
  }
  return out + ")$";
}

PosixRegex::PosixRegex(std::string_view pattern) : regex_(java_regex(pattern).text) {
  if (!regex_.is_valid())
    throw rows::ValueError(sqlstate::kInvalidRegularExpression, "'" + std::string(pattern) + "' is not a valid regular expression");
  const JavaRegex java = java_regex(pattern);
  mixes_greediness_ = java.has_lazy && java.has_greedy;
  if (java.has_lazy || pattern.find_first_of("(|") == std::string_view::npos) return;
  // The lookahead captures the text after Java's match. Another match is longer if less than that remains after it.
  const std::string group = "(?:" + java.text + ')';
  longer_match_.emplace("(?sU)(?=" + group + "(?<rest>.*))" + group + R"((?!.*?\k<rest>\z))");
}

rows::Regex* PosixRegex::find(std::string_view text) {
  if (mixes_greediness_) refuse_in_regex("non-greedy quantifiers together with greedy ones or alternatives");
  if (!regex_.find(text)) return nullptr;
  if (longer_match_ && longer_match_->find(text))
    throw rows::ValueError(sqlstate::kFeatureNotSupported,
                           "PostgreSQL chooses the longest match and Weir the first; put longer alternatives first");
  return &regex_;
}

}  // namespace weir::sql
