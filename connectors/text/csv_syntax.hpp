// Where the rows of CSV end and what a field in quotes holds, for C++ jobs (csv_row.hpp) and for SQL's tables. The defaults are RFC 4180;
// SQL's options widen it:
//
//   row     := field (delimiter field)*              with comments: spaces before a row do not count, and one that begins with # is none
//   field   := plain | quote (byte | quote quote)* quote
//   plain   := bytes without delimiter and line feed; a quote that is not the first of them stands for itself
//   escape  := the escape character and any byte, in a field of either kind; 0, n, r and t mean what they do in C
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace weir {

struct CsvSyntax {
  char delimiter = ',';
  std::optional<char> quote = '"';
  std::optional<char> escape = {};
  bool has_comments = false;
  bool trims = false;  // spaces may stand before a field's quote
};

/// A RowRule (row_scanner.hpp). A value; keeps the state between blocks.
class CsvRowEnds {
 public:
  /// RFC 4180 has only the first five, which CsvRule keeps by their numbers.
  enum class State : std::uint8_t { RowBegin, FieldBegin, Plain, Quoted, BehindQuote, Blanks, Comment };

  explicit CsvRowEnds(const CsvSyntax& syntax, State state = State::RowBegin, std::uint64_t lines = 1)
      : syntax_(syntax), state_(state), lines_(lines) {}

  std::size_t row_end(std::string_view bytes);
  std::uint64_t lines() const { return lines_; }
  /// An empty line is a row, unless there are comments.
  bool blank(std::string_view text) const;
  State state() const { return state_; }

 private:
  std::size_t fast_row_end(std::string_view bytes);
  std::size_t pass_text(std::string_view bytes, std::size_t at);
  State after(char c);

  CsvSyntax syntax_;
  State state_;
  bool is_escaped_ = false;
  std::uint64_t lines_;
};

/// What a field holds.
struct CsvText {
  std::string_view text;
  const char* stop;  // its closing quote or the delimiter after it; the end of the row if there is none
};

/// Reads the rest of a row up to `stop`, a quote or the delimiter. A quote that is doubled stops nothing. The text is in `scratch`, where
/// 96 bytes after it can be read.
CsvText csv_unescaped(std::string_view rest, char stop, const CsvSyntax& syntax, std::string& scratch);

/// Reads a field from behind its opening quote. `find(from, end, c)` gives the first c or `end`: a reader whose rows are padded has a quicker
/// one. The text is in the row, or as csv_unescaped() leaves it.
template <class Find>
[[gnu::always_inline]] inline CsvText csv_quoted(std::string_view rest, const CsvSyntax& syntax, std::string& scratch, Find find) {
  const char* const begin = rest.data();
  const char* const end = begin + rest.size();
  const char* const closing = find(begin, end, *syntax.quote);
  const std::string_view text(begin, closing);
  const bool has_escape = syntax.escape && text.find(*syntax.escape) != std::string_view::npos;
  if (has_escape || (end - closing > 1 && closing[1] == *syntax.quote)) return csv_unescaped(rest, *syntax.quote, syntax, scratch);
  return {text, closing};
}

}  // namespace weir
