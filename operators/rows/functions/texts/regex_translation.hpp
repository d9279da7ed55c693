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

  /// Text that every match has, if some is known, and how many characters of the match come before it at most, if that is known.
  std::string landmark;
  std::optional<std::size_t> most_before_landmark;
};

/// Empty for what Java refuses and PCRE2 would take; other mistakes are left for PCRE2 to find.
std::optional<TranslatedRegex> translate_regex(std::string_view java_pattern);

}  // namespace weir::rows
