// The untyped half of CSV (RFC 4180): where rows end, given that quoted fields may hold line ends, and which
// fields a row has.
//
//   row   := field (delimiter field)*
//   field := plain | '"' (any byte but '"' | '""')* '"'
//   plain := bytes without delimiter and line feed; a quote that is not its first byte stands for itself
//
// Blank lines are no rows. CR counts only as part of CRLF. Bytes are not checked to be UTF-8: text_rows.hpp does that.
#pragma once

#include <bit>
#include <cstring>

#include <weir/connectors/row_scanner.hpp>
#include <weir/encoding/text_scan.hpp>

namespace weir {

/// What quotes mean in a file that is read: they enclose a field with delimiters or line ends in it, or stand for themselves, as in the
/// tab-separated files of many databases.
enum class CsvQuotes { Enclose, Plain };

/// Whether blanks in front of a field belong to it.
enum class CsvBlanks { Keep, Skip };

/// Rows are lines, except that quoted fields may span lines. A value; keeps the state between blocks.
class CsvRule {
 public:
  explicit CsvRule(char delimiter, CsvQuotes quotes = CsvQuotes::Enclose) : delimiter_(delimiter), quotes_(quotes) {}

  std::size_t row_end(std::string_view bytes) {
    if (state_ == State::RowBegin) {
      // Nearly all rows: a line without a quote.
      if (const void* found = std::memchr(bytes.data(), '\n', bytes.size())) {
        const auto length =
            static_cast<std::size_t>(static_cast<const char*>(found) - bytes.data());
        if (quotes_ == CsvQuotes::Plain || !std::memchr(bytes.data(), '"', length)) {
          lines_ = 1;
          return length + 1;
        }
      }
    }
    return quotes_ == CsvQuotes::Plain ? std::string_view::npos : find_end(bytes);
  }
  std::uint64_t lines() const { return lines_; }
  bool blank(std::string_view text) const { return text.empty(); }

 private:
  enum class State { RowBegin, FieldBegin, Plain, Quoted, QuoteInQuoted };

  std::size_t find_end(std::string_view bytes);

  char delimiter_;
  CsvQuotes quotes_;
  State state_ = State::RowBegin;
  std::uint64_t lines_ = 1;
};

using CsvScanner = RowScanner<CsvRule>;

/// One field: its text without quotes, and where it begins in the row (at its quote, if it has one).
struct CsvField {
  std::string_view text;
  std::size_t begin = 0;
  bool quoted = false;
};

/// Why a row's fields cannot be told apart.
enum class CsvRowFault { None, OpenQuote, TextAfterQuote };

/// Walks the fields of one row. The text of a field is a view into the row, or, where it holds doubled
/// quotes, into the given scratch string: valid until the next call.
class CsvFields {
 public:
  CsvFields(std::string_view row, char delimiter, std::string& scratch, CsvQuotes quotes = CsvQuotes::Enclose,
            CsvBlanks blanks = CsvBlanks::Keep)
      : row_(row), delimiter_(delimiter), quotes_(quotes), blanks_(blanks), scratch_(scratch), delimiters_(find_all(row, 0, delimiter)) {}

  /// Nothing after the last field or at a fault.
  std::optional<CsvField> next() {
    if (at_ > row_.size()) return std::nullopt;
    while (blanks_ == CsvBlanks::Skip && at_ < row_.size() && row_[at_] == ' ') ++at_;
    const std::size_t begin = at_;
    if (begin < row_.size() && row_[begin] == '"' && quotes_ == CsvQuotes::Enclose) return next_quoted();
    const std::size_t end = find_delimiter(begin);
    at_ = end + 1;
    return CsvField{row_.substr(begin, end - begin), begin, false};
  }

  CsvRowFault fault() const { return fault_; }
  std::size_t fault_at() const { return fault_at_; }  // index in the row

 private:
  std::size_t find_delimiter(std::size_t from) {
    while (true) {
      if (from < window_ + kWindow) {
        const std::uint64_t ahead = delimiters_ >> (from - window_);
        if (ahead != 0) return from + static_cast<std::size_t>(std::countr_zero(ahead));
        from = window_ + kWindow;
      }
      if (from >= row_.size()) return row_.size();
      window_ = from;
      delimiters_ = find_all(row_, from, delimiter_);
    }
  }
  std::optional<CsvField> next_quoted();
  std::optional<CsvField> fail(CsvRowFault fault, std::size_t at);

  std::string_view row_;
  char delimiter_;
  CsvQuotes quotes_;
  CsvBlanks blanks_;
  std::string& scratch_;
  static constexpr std::size_t kWindow = 64;
  std::size_t window_ = 0;    // where in the row the bytes begin
  std::uint64_t delimiters_;  // that have a bit here
  std::size_t at_ = 0;  // of the next field; beyond the row's size after the last
  CsvRowFault fault_ = CsvRowFault::None;
  std::size_t fault_at_ = 0;
};

/// Appends text as a CSV field, in quotes only where it must be.
void append_csv_text(std::string& out, std::string_view text, char delimiter);

}  // namespace weir
