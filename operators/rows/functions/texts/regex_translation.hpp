// Scripts have the regular expressions of java.util.regex, and PCRE2 runs them. The two share most of their syntax; this rewrites the
// rest: classes inside classes and their intersection, \uXXXX, \p{Alpha} and its like, flags, and the boundary of words.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace weir::rows {

struct TranslatedRegex {
  std::string pattern;
  bool unicode_classes = false;  ///< (?U)

  /// A literal that every match contains, if one is known, and the maximum number of characters of a match before it, if that is known.
  std::string required_literal;
  std::optional<std::size_t> most_before_literal;
};

/// Returns nullopt for a pattern that Java rejects and PCRE2 would accept. Other errors are left for PCRE2 to find.
std::optional<TranslatedRegex> translate_regex(std::string_view java_pattern);

}  // namespace weir::rows
