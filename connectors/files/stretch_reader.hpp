// Reads a stretch of a file without knowing what came before it; see read_ahead.hpp. It guesses that the first line of the stretch begins a
// row, and after a bad row it guesses again at the next line. It tells nobody anything: a bad row, and the rows around a warning, are
// left out of its pieces, so that the file's own reader meets them. One thread at a time.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>

#include <weir/connectors/text_rows.hpp>
#include <weir/dataflow/spent_records.hpp>

namespace weir {

/// A reader of batches, and the rows that it owns.
struct RowsReader {
  std::unique_ptr<AnySplitReader> batches;
  TextRows* rows = nullptr;
};

/// What one reader would read from `begin` on, if a row begins there.
struct FilePiece {
  FilePosition begin;  // the lines of these two, and of the batch's origin, count from anywhere
  FilePosition end;
  BatchPtr batch;  // null: the rows have a warning, which their StretchReader will not find again
};

/// The rows that begin from one byte on, and before another.
struct Stretch {
  std::uint64_t begin = 0;
  std::uint64_t end = 0;
  std::size_t batch_records = 0;
};

class StretchReader {
 public:
  /// Opens the file from its beginning, and lets `adjust` change how.
  using Open = std::function<RowsReader(const std::function<void(TextRows::Start&)>& adjust)>;

  StretchReader(const Open& open, const RecordType& type);
  StretchReader(const StretchReader&) = delete;
  StretchReader& operator=(const StretchReader&) = delete;

  /// Whether it has opened this very file. Otherwise it is of no use.
  bool reads(const InputFile& file) const;
  /// In order. There may be gaps between them. Throws Failure as any reader does.
  std::deque<FilePiece> read(const Stretch& stretch);

 private:
  /// The first line that begins from `offset` on, or `end`.
  std::uint64_t line_from(std::uint64_t offset, std::uint64_t end) const;
  FilePiece read_piece(const FilePosition& begin, std::size_t records);

  std::optional<FilePosition> bad_row_;
  bool has_warned_ = false;
  const RecordType& type_;
  RowsReader reader_;
  const InputFile* file_;
  std::uint64_t file_bytes_;
  SpentRecords spent_;
};

}  // namespace weir
