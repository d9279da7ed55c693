// What file sources have in common, whatever their records: the options, and opening a file for its rows (text_rows.hpp).
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <weir/connectors/bad_rows.hpp>
#include <weir/connectors/followed_files.hpp>
#include <weir/connectors/row_scanner.hpp>
#include <weir/connectors/text_encoding.hpp>
#include <weir/connectors/untyped_reader.hpp>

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
  std::optional<std::uint64_t> max_row_bytes = {};  // the format's, if it is known: a longer row is then refused before its end
};

/// Throws Failure on numbers that cannot be.
void require_usable(const FileOptions& options);

/// So that a program that is continued with the path spelled differently knows which files it has read.
std::string absolute_name(const std::string& file);

class ParkedTexts;

/// The files of one source's task, or standard input. One thread.
class FileRows : public FollowedFiles {
 public:
  explicit FileRows(FileOptions options);
  ~FileRows() override;

 protected:
  struct RowReading {
    std::unique_ptr<AnyScanner> scanner;
    std::unique_ptr<RowParser> parser;
  };

  const FileOptions& options() const { return options_; }
  /// These four answer for those of AnySource.
  std::vector<std::string> splits();
  std::string own_name_of(std::string split) const;
  std::optional<Duration> look_every() const;
  /// Unknown within a compressed file, whose positions do not count its own bytes.
  SplitLag unread_bytes(const std::string& split, const SplitPosition& at) const;

  /// Positions are those of rows: byte and line.
  std::unique_ptr<UntypedReader> open_rows(const std::string& split, const SplitPosition& from, RowReading rows, OperatorContext& context);

  using OpenRows = std::function<std::unique_ptr<UntypedReader>(RowReading)>;
  /// Makes a reader of batches around the rows that it opens.
  using MakeReader = std::function<std::unique_ptr<AnySplitReader>(const OpenRows&)>;
  /// Such a reader. For a large file `make` is called again later, once for each thread that shares the work: read_ahead.hpp.
  std::unique_ptr<AnySplitReader> open_reader(const std::string& split, const SplitPosition& from, MakeReader make,
                                              OperatorContext& context);

 private:
  struct Opening;

  std::unique_ptr<UntypedReader> open_rows(Opening opening, OperatorContext& context);
  /// A file's share of the source's parallelism.
  std::size_t threads_for(std::uint64_t file_bytes, std::uint32_t parallelism);

  const FileOptions options_;
  std::vector<std::string> unmeasured_;  // files that were found,
  std::uint64_t all_bytes_ = 0;          // and the size of the others
  std::shared_ptr<ParkedTexts> parked_;  // owned with the readers
  std::set<std::string> warned_;         // files and the advice that was given on each, since some are opened more than once
};

}  // namespace weir
