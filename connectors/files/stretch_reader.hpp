// Parses a byte range of a file without knowing what precedes it; see read_ahead.hpp. It assumes that the first line of the range begins a
// row, and assumes the same of the line after a bad row. It reports nothing: bad rows and rows with warnings are omitted from its pieces,
// so that the main reader encounters them. One thread at a time.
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
  FilePosition begin;  // line numbers here and in the batch's origin are relative
  FilePosition end;
  BatchPtr batch;  // null: the rows have a warning, which their StretchReader will not find again
};

/// The rows that begin in the byte range [begin, end).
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

  /// Whether this reader has opened the same inode. Otherwise it must not be used.
  bool reads(const InputFile& file) const;
  /// Returns the pieces in order, possibly with gaps between them. Throws Failure as any reader does.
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
