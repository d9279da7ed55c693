// What file sources have in common, whatever their records: the options, and reading one file. FileRows takes a file in blocks, has a
// scanner find its rows and a parser read them, says which of them are no text, gives bad rows to their handler, and keeps to a rate.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <weir/connectors/bad_rows.hpp>
#include <weir/connectors/file_set.hpp>
#include <weir/connectors/input_text.hpp>
#include <weir/connectors/row_scanner.hpp>
#include <weir/dataflow/source.hpp>

namespace weir {

/// Files that a task has open at a time unless it is told otherwise: few enough for their buffers to be small change.
inline constexpr std::size_t kSideBySide = 16;

/// What every file source may be told.
struct FileOptions {
  std::string path;
  Follow follow = Follow::No;
  Duration look_every{1000};  // for new files
  BadRowOptions errors;
  std::size_t side_by_side = kSideBySide;
  double rows_per_second = 0;  // of each file; 0: as many as it can
  Encoding encoding = Encoding::Utf8;
};

/// Throws Failure on numbers that cannot be.
void require_usable(const FileOptions& options);

/// So that a program that is continued with the path spelled differently knows which files it has read.
std::string absolute_name(const std::string& file);

/// A file that is read from `from` on. One thread.
class FileRows {
 public:
  /// `warned`: the files that people were warned of, those of the whole source, which opens some more than once.
  FileRows(const std::string& path, const SplitPosition& from, std::unique_ptr<AnyScanner> scanner, std::unique_ptr<RowParser> parser,
           const FileOptions& options, OperatorContext& context, std::set<std::string>& warned);

  /// Adds up to `max_records` records to `records`, those of the batch, which are a container of type `type`.
  ReadResult read(AnyBatch& batch, const ValueType& type, void* records, std::size_t max_records);
  /// That of the next row: byte of the file and line.
  SplitPosition position() const;

 private:
  static constexpr std::size_t kFirstBlockBytes = 16 << 10;  // little, since some files are opened for a few rows at a time
  static constexpr std::size_t kBlockBytes = 256 << 10;      // large enough that the calls do not count

  static constexpr std::size_t kRowsToHeader = 20;  // titles and dates of export may stand above it

  std::size_t rows_due() const;
  void finish_read();
  void bind_header();
  void leave_out(Row row, const FormatError& error);
  void start_at(const FilePosition& position);
  std::optional<Row> next_row();

  OperatorContext& context_;
  std::set<std::string>& warned_;
  const double rows_per_second_;
  const bool followed_;
  const ProcessingTime began_;
  std::size_t rows_read_ = 0;
  InputText text_;
  std::unique_ptr<AnyScanner> scanner_;
  std::unique_ptr<RowParser> parser_;
  BadRowHandler bad_rows_;
  std::size_t block_bytes_ = 0;
  bool at_end_ = false;
  bool ascii_ = true;  // what was read so far: then its rows need not be looked at one by one
};

}  // namespace weir
