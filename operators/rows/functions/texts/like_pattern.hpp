// The patterns of LIKE and SIMILAR TO. In both, % matches any string and _ any character except a line terminator, as in Flink.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace weir::rows {

/// Matches without backtracking, by searching for the pieces between the % signs one after the other. A value type.
class LikePattern {
 public:
  /// `escape` is one character, or empty for none. Throws ValueError if it precedes anything but %, _ or itself.
  LikePattern(std::string_view pattern, std::string_view escape);

  bool matches(std::string_view text) const;

 private:
  /// Literal strings, separated by one _ each.
  struct Piece {
    std::vector<std::string> texts = {""};
    std::size_t characters = 0;

    /// Returns the end of the piece if it matches at `at`, and otherwise npos.
    std::size_t end_from(std::string_view text, std::size_t at) const;
    /// Returns the end of its first match from `at` on, or npos.
    std::size_t first_end_from(std::string_view text, std::size_t at) const;
  };

  std::vector<Piece> pieces_;  // separated by one % each
};

/// The regular expression, in Java's syntax, that matches the same whole texts. Throws as LikePattern does.
std::string regex_of_similar(std::string_view pattern, std::string_view escape);

}  // namespace weir::rows
