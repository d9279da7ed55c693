// Finds the ends of all cells of some rows of CSV in one pass of masks, so that cells which nobody reads are not visited, and the others can
// be read column by column. Quoted stretches are a prefix XOR of the quotes, as in Langdale and Lemire's simdjson.
//
// It takes only rows that every dialect reads alike: RFC 4180 in UTF-8, not empty, of the expected width, with LF or CRLF after them.
// Any other row is left to a reader that can say what is wrong with it. One thread.
#pragma once

#include <algorithm>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <weir/connectors/csv_row.hpp>
#include <weir/connectors/csv_syntax.hpp>
#include <weir/connectors/instruction_set.hpp>
#include <weir/connectors/row_set.hpp>

namespace weir {

struct CsvBlock;
class CsvQuoting;

class CsvCells {
 public:
  /// Bytes that can be read after a row that it takes. A row that ends nearer to the end of the text may be left.
  static constexpr std::size_t kPadding = 96;

  enum class InnerLines : std::uint8_t { Take, Leave };

  /// The cells of one column. Borrowed.
  class Column {
   public:
    /// Valid until the next call, and kPadding bytes after the text can be read.
    [[gnu::always_inline]] CsvField operator[](std::size_t row) const {
      CsvField cell = as_written(row);
      if (cell.quoted && may_have_doubled_quotes_) cell.text = cells_->undoubled(cell.text);
      return cell;
    }

    /// Reads the cells of some rows, and returns how many rows are valid. The fast path `bool quickly(text, row)` gets each cell first, in
    /// a loop that should contain no call. `bool carefully(row)` then gets the remaining cells in order.
    template <class Quickly, class Carefully>
    [[gnu::always_inline]] std::size_t read(std::size_t rows, Quickly quickly, Carefully carefully) const {
      const Column self = *this;  // in registers
      for (std::size_t first = 0; first < rows; first += kLockstepRows) {
        RowSet left = 0;
        for (std::size_t row = first; row < std::min(rows, first + kLockstepRows); ++row) {
          const CsvField cell = self.as_written(row);
          left |= RowSet{(cell.quoted && self.may_have_doubled_quotes_) || !quickly(cell.text, row)} << (row % kLockstepRows);
        }
        for (; left != 0; left &= left - 1) {
          if (!carefully(first + first_row(left))) return first + first_row(left);
        }
      }
      return rows;
    }
    template <class Carefully>
    static std::size_t read(std::size_t rows, Carefully carefully) {
      std::size_t row = 0;
      while (row < rows && carefully(row)) ++row;
      return row;
    }

   private:
    friend CsvCells;
    Column(CsvCells& cells, std::size_t index)
        : cells_(&cells),
          text_(cells.text_),
          ends_(cells.ends_.data() + index),
          width_(cells.width_),
          quote_(cells.syntax_.quote.value_or('"')),
          may_have_cr_(cells.seen_.quotes_or_returns != 0 && index + 1 == width_),
          may_be_quoted_(cells.seen_.quotes_or_returns != 0 && cells.syntax_.quote),
          may_have_doubled_quotes_(cells.seen_.doubled_quotes != 0) {}

    /// Without its outer quotes.
    [[gnu::always_inline]] CsvField as_written(std::size_t row) const {
      const std::uint32_t begin = ends_[row * width_] + 1;
      std::string_view text(text_ + begin, ends_[row * width_ + 1] - begin);
      if (may_have_cr_ && text.ends_with('\r')) text.remove_suffix(1);
      if (!may_be_quoted_ || text_[begin] != quote_) return {text, begin, false};
      return {{text.data() + 1, text.size() - 2}, begin, true};
    }

    CsvCells* cells_;
    const char* text_;
    const std::uint32_t* ends_;
    std::size_t width_;
    char quote_;
    bool may_have_cr_;
    bool may_be_quoted_;
    bool may_have_doubled_quotes_;
  };

  static bool takes(const CsvSyntax& syntax) {
    const bool is_ambiguous = syntax.quote == syntax.delimiter || syntax.quote == '\n' || syntax.quote == '\r';
    return !syntax.escape && !syntax.has_comments && !syntax.trims && !is_ambiguous;
  }
  CsvCells(const CsvSyntax& syntax, std::size_t width, InstructionSet set = chosen_instruction_set(), InnerLines inner = InnerLines::Take);

  /// Splits up to `most` rows from the beginning of the text, some at a time. `std::size_t read(std::size_t rows)` gets how many these are,
  /// and returns how many of them it has taken; with fewer, splitting ends.
  template <class Read>
  ParsedRows for_blocks(std::string_view text, std::size_t most, Read read) {
    ParsedRows done;
    for (bool goes_on = true; goes_on && done.rows < most;) {
      const std::size_t rows = split(text.substr(done.bytes), most - done.rows, done.bytes);
      const std::size_t taken = rows == 0 ? 0 : read(rows);
      done.lines += lines_of(taken);
      done.bytes += bytes_of(taken);
      done.rows += taken;
      goes_on = taken == rows && rows > 0;
    }
    return done;
  }

  /// A column of the rows that `read` was called for.
  Column column(std::size_t index) { return {*this, index}; }
  InstructionSet instruction_set() const { return set_; }

 private:
  struct Seen {
    std::size_t bytes = 0;
    std::size_t cells = 0;
    std::size_t row_ends = 0;
    std::size_t inner_lines = 0;
    std::uint64_t quotes_or_returns = 0;  // these three: whether there are any
    std::uint64_t doubled_quotes = 0;
    std::uint64_t beyond_ascii = 0;
    bool has_fault = false;  // cells and rows end before it
  };

  /// Returns how many rows it has split. The fewer bytes were taken before, the less it looks at.
  std::size_t split(std::string_view text, std::size_t most, std::size_t bytes_before);
  /// Continues up to the byte `end`, or until it has `most` rows.
  template <class Masks>
  void find_ends(std::size_t end, std::size_t most, CsvQuoting& quoting);
  /// Clears the delimiters and line feeds inside quotes. Returns the number of blocks up to the first syntax error.
  template <class Masks, bool HasReturns>
  std::size_t drop_quoted(std::span<CsvBlock> blocks, CsvQuoting& quoting);
  template <class Masks>
  void write_ends(std::span<CsvBlock> blocks);
  /// The rows before the first that is empty, or of another width.
  std::size_t count_regular_rows() const;
  std::size_t bytes_of(std::size_t rows) const { return ends_[rows * width_] + 1U; }
  std::size_t lines_of(std::size_t rows) const;
  [[gnu::noinline]] std::string_view undoubled(std::string_view inner);

  const CsvSyntax syntax_;
  const std::size_t width_;
  const InstructionSet set_;
  const InnerLines inner_lines_;
  const char* text_ = nullptr;
  std::vector<std::uint32_t> ends_{~std::uint32_t{0}};  // -1, and then the index of the delimiter or line feed after each cell
  Seen seen_;
  std::string scratch_;
};

}  // namespace weir
