// A line of a table's JSON file may be an array of any length. This scanner cuts a long array before a comma, and returns each part as an
// array of its own, so that neither the text nor the decoded rows of the whole line are ever in memory:
//
//   [a, b, c, d, e]   becomes   [a, b]   [c, d]   [e]
//
// All parts have the line's number. Blank lines are skipped. One thread.
#pragma once

#include <weir/connectors/row_scanner.hpp>

namespace weir {

struct JsonPartRule {
  /// What is known of a row so far.
  struct Syntax {
    char first = '\0';       // the first character that is not whitespace
    std::int64_t depth = 0;  // 0 outside an array
    std::size_t commas = 0;
    std::size_t bytes = 0;
    bool is_array = false;
    bool in_string = false;
    bool is_escaped = false;
    bool is_continued = false;  // the row has ended before a comma
    bool follows_part = false;
    bool is_first_row = false;  // of this scanner, which does not know what precedes it
  };

  std::size_t row_end(std::string_view bytes);
  std::uint64_t lines() const { return has_ended && row.is_continued ? 0 : 1; }
  static bool blank(std::string_view text) { return text.find_first_not_of(" \t\r") == std::string_view::npos; }
  /// Takes the next character of an array. Returns true if the row ends before it.
  bool ends_part(char c);

  Syntax row{.is_first_row = true};
  bool has_ended = false;
};

class JsonLineScanner final : public AnyScanner {
 public:
  /// The position may be that after a part.
  void start_at(const FilePosition& position) override { scanner_ = RowScanner<JsonPartRule>({}, position); }
  void feed(std::string_view block) override { scanner_.feed(block); }
  void finish() override { scanner_.finish(); }
  std::optional<Row> next() override;
  FilePosition position() const override { return scanner_.position(); }

  /// The number of elements in the last row, or 1 if it is no array.
  std::size_t elements() const { return elements_; }

 private:
  RowScanner<JsonPartRule> scanner_{JsonPartRule()};
  std::string part_;
  std::size_t elements_ = 1;
};

}  // namespace weir
