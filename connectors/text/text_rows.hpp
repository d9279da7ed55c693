// Reads the rows of one file, object or pipe, for any record type. A scanner splits a RowText into rows and a parser converts them.
// TextRows also flags invalid UTF-8, passes bad rows to their handler, and enforces the rate limit.
//
// Each read consumes a bounded amount of text, so that a task stays responsive on an endless line or a highly compressed file. One thread.
#pragma once

#include <functional>
#include <limits>
#include <memory>
#include <optional>
#include <string>

#include <weir/connectors/bad_rows.hpp>
#include <weir/connectors/row_scanner.hpp>
#include <weir/connectors/row_text.hpp>
#include <weir/connectors/untyped_reader.hpp>

namespace weir {

class JsonLineScanner;

class TextRows final : public UntypedReader {
 public:
  static constexpr std::uint64_t kNoStop = std::numeric_limits<std::uint64_t>::max();

  struct Start {
    std::string name;  // for messages
    SplitPosition from;
    std::unique_ptr<RowText> text;
    std::unique_ptr<AnyScanner> scanner;
    std::unique_ptr<RowParser> parser;
    BadRowOptions errors = {};
    std::uint64_t max_row_bytes = kMaxRowBytes;  // the scanner's
    double rows_per_second = 0;                  // 0: as many as it can
    /// Asked before a warning of the parser is shown, where a text is opened more than once. It gets its kind, or else its reason.
    std::function<bool(const std::string& cause)> may_warn = {};
    /// Where it is set, it is told of a bad row in place of `errors`, and the read ends there. Reading continues only after go_to().
    std::function<void(const FilePosition& begin)> on_bad_row = {};
  };

  /// Reads the header, if it is at hand.
  TextRows(Start start, OperatorContext& context);

  ReadResult read(AnyBatch& batch, const ValueType& type, void* records, std::size_t max_records) override;
  /// That of the next row: byte and line. In text that seeks lines, the upper bits of the line count its parts that were read.
  SplitPosition position() const override;

  /// The file, if several readers can share it: see RowText::plain_file() and RowParser::reads_rows_apart(). Null also before the header.
  const InputFile* shareable_file() const;
  /// These two are for such a file. A row must begin at `position`; no row is begun from `offset` on.
  void go_to(const FilePosition& position);
  void stop_at(std::uint64_t offset);

 private:
  std::size_t rows_due() const;
  /// Runs the parser's fast path from the current row to the end of the block. Returns the number of rows that it has read.
  std::size_t read_fast_path_rows(const ValueType& type, void* records, std::size_t most);
  ReadResult finish_read(ReadResult result);
  /// Reads the header. Returns false if it has not arrived yet.
  bool bind_header();
  void leave_out(Row row, const FormatError& error);
  /// Discards the scanner's input until the text reports where it begins.
  void await_begin(const FilePosition& position);
  /// If there is no row, `stop_` says why.
  std::optional<Row> next_row();
  bool feed_scanner();
  HeldRow held_row();

  const Start start_;
  OperatorContext& context_;
  const FilePosition from_;
  const ProcessingTime began_;
  BadRowHandler bad_rows_;
  std::size_t rows_read_ = 0;
  std::uint64_t stop_offset_ = kNoStop;
  std::size_t careful_rows_ = 0;   // rows to scan before the fast path is retried; grows while it yields few
  std::size_t careful_until_ = 0;  // as rows_read_ counts

  bool before_header_;
  std::size_t rows_above_header_ = 0;
  std::optional<FormatError> refusal_;  // of the first of them

  std::optional<FilePosition> sought_;  // a stored position, until the text has begun there
  std::string_view block_;              // that the scanner got last, until its held lines are counted
  std::uint64_t fed_up_to_ = 0;         // as the scanner counts
  std::uint64_t held_line_ends_ = 0;
  std::size_t allowed_bytes_ = 0;  // that this read may still take
  enum class Ending : std::uint8_t { None, ForNow, Final, TooLong } ending_ = Ending::None;
  ReadResult stop_;

  const JsonLineScanner* arrays_;  // the scanner, if it cuts lines into parts
  std::uint64_t parts_ = 0;        // that the scanner has returned of the current line
  std::uint64_t parts_to_skip_;    // that follow those, and were read before the restore
};

}  // namespace weir
