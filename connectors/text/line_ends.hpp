// For speed, scanners treat each LF-terminated line as a row. Two kinds of text are rewritten to that form first, without moving any byte:
//
//   lines that end in CR alone, as spreadsheets on a Mac save them; elsewhere a CR that stands alone is part of its line
//   JSON objects in one array, or printed over several lines each: every object becomes one line, so that line numbers count objects
//
// The form is detected from the start of the text. Rewriting can start at the beginning of any row. A value.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include <weir/connectors/format.hpp>

namespace weir {

/// The number of bytes used for detection: the short head, or the long head if the short one has no LF.
inline constexpr std::size_t kShortHeadBytes = 4 << 10;
inline constexpr std::size_t kLongHeadBytes = 64 << 10;

/// Whether the beginning of a text has a CR that stands alone, no CRLF, and LF at most between quotes.
bool lines_end_in_cr(std::string_view text);

class LineEnds {
 public:
  LineEnds() = default;
  LineEnds(std::string_view head, RowContent content);

  /// Whether a text may yet turn out to be JSON that has to be rewritten, when more of it has come.
  static bool needs_more(std::string_view head, RowContent content);

  bool rewrites() const { return form_ != Form::Lines; }
  /// The next text begins with a row.
  void restart() { json_ = {}; }
  /// Takes the blocks of a text in order.
  void rewrite(std::string& text);
  /// At the end of the text. Throws PermanentFailure when it ends between two objects of an array, which no row would show.
  void require_whole(const std::string& name) const;

 private:
  enum class Form : std::uint8_t { Lines, CrAlone, JsonArray, JsonObjects };
  struct JsonState {
    std::uint64_t depth = 0;  // of brackets in the row
    bool in_text = false;
    bool escaped = false;
    bool in_row = false;
    char last = '\0';  // character that stood in no brackets of a row and was no blank
  };

  char rewrite_json(char c);
  char rewrite_between_rows(char c);

  Form form_ = Form::Lines;
  JsonState json_;
};

}  // namespace weir
