// A regular expression in the syntax of java.util.regex, JIT-compiled by PCRE2. It holds its latest match, so it is not thread-safe.
//
// Searching backtracks, as in Java. A search that takes more than kMostRegexSteps at one position throws ValueError, whereas Java could run
// for years.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace weir::rows {

inline constexpr std::uint32_t kMostRegexSteps = 100'000'000;  // some tenths of a second

class Regex {
 public:
  /// Throws ValueError for a pattern that Java takes and PCRE2 does not.
  explicit Regex(std::string_view pattern);
  Regex(Regex&&) noexcept;
  Regex& operator=(Regex&&) noexcept;
  ~Regex();

  /// False for a pattern that Java rejects. Such a pattern matches nothing.
  bool is_valid() const { return compiled_ != nullptr; }
  std::size_t groups() const;

  /// Searches for the first match. The text must stay valid while matches are accessed.
  bool find(std::string_view text) { return find_from(text, 0); }
  /// After a match, looks for the next.
  bool find_next();

  /// The byte offsets of the latest match.
  std::size_t begin() const;
  std::size_t end() const;
  /// Group 0 is the whole match. Empty for a group that took no part in it.
  std::optional<std::string_view> group(std::size_t number) const;

 private:
  struct Compiled;
  bool find_from(std::string_view text, std::size_t from);

  std::unique_ptr<Compiled> compiled_;
  std::string_view text_;
};

}  // namespace weir::rows
