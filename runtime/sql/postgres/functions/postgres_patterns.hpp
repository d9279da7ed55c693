// PostgreSQL's three pattern languages: LIKE, SIMILAR TO and POSIX regular expressions. The functions throw rows::ValueError for a pattern
// that is invalid, or that Weir cannot match as PostgreSQL does. An empty `escape` means that there is no escape character.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include <weir/rows/regex.hpp>

namespace weir::sql {

bool postgres_like(std::string_view text, std::string_view pattern, std::string_view escape);

/// Translates a SIMILAR TO pattern to a POSIX regular expression.
std::string posix_of_similar(std::string_view pattern, std::string_view escape);

/// A POSIX regular expression, translated to Java's syntax. Not thread-safe.
class PosixRegex {
 public:
  explicit PosixRegex(std::string_view pattern);

  bool matches(std::string_view text) { return regex_.find(text); }
  /// Returns the regex positioned at its first match, or null. POSIX chooses the longest match at a position, and Java the first one that
  /// backtracking finds. Throws if the two differ anywhere in the text.
  rows::Regex* find(std::string_view text);

 private:
  rows::Regex regex_;
  bool mixes_greediness_ = false;            // PostgreSQL then has its own rules for the extent of a match
  std::optional<rows::Regex> longer_match_;  // empty if the pattern has no group or alternative, since greedy matches are then the longest
};

}  // namespace weir::sql
