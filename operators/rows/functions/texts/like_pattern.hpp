// The patterns of LIKE and SIMILAR TO. In both, % is any text and _ any character but one that ends a line, as in Flink.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace weir::rows {

/// Matches without backtracking: the pieces between the %s are searched for one after the other. A value.
class LikePattern {
 public:
  /// `escape` is one character, or empty for none. Throws ValueError where it stands before anything but %, _ and itself.
  LikePattern(std::string_view pattern, std::string_view escape);

  bool matches(std::string_view text) const;

 private:
  /// Texts with one _ between each two.
  struct Piece {
    std::vector<std::string> texts = {""};
    std::size_t characters = 0;

    /// Where it ends if it begins at `at`; else npos.
    std::size_t end_from(std::string_view text, std::size_t at) const;
    /// Where its first match from `at` on ends; else npos.
    std::size_t first_end_from(std::string_view text, std::size_t at) const;
  };

  std::vector<Piece> pieces_;  // with one % between each two
};

/// The regular expression, in Java's syntax, that matches the same whole texts. Throws as LikePattern does.
std::string regex_of_similar(std::string_view pattern, std::string_view escape);

}  // namespace weir::rows
