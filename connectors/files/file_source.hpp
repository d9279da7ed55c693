// Sources that read files: CSV, JSON lines, plain lines.
//
//   pipeline.source("flights", Csv<Flight>{.path = "flights/*.csv"})
//
// Which files: file_set.hpp. Every file is a split, read by one task, which its name decides, from beginning to end; other threads
// may parse a large one for it: read_ahead.hpp. Files compressed with gzip or zstd are recognised by their content. The path "-" is
// standard input: standard_input.hpp.
//
// Where event_time() stands directly behind the source, or with only filters between them, a task goes through its files in order of
// event time: a batch from the one that is furthest behind, then again. So files that follow each other are read one after the other,
// whatever their names, and files that overlap make no late records, however many they are. All that a task has are looked at first; up to
// `side_by_side` of them are open at a time, the others wait closed. Without event times in the source's task, files are opened in the
// order of their names, up to `side_by_side` of them, and give a batch each in turn. Bad rows: bad_rows.hpp.
//
// Guarantee: replayable, from the byte after any row, so results are exactly once as long as the files stay what they are, and where
// they are: a program's checkpoint knows them by their absolute names, with links unresolved, a cluster's job by the names it was given,
// which must mean the same on every node. A job that is resumed refuses a file that became shorter than its position or has other bytes
// before it, and one that is gone before it was read to its end. Files that are followed may grow, be renamed and go: followed_files.hpp.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <weir/base/make_as.hpp>
#include <weir/connectors/batch_room.hpp>
#include <weir/connectors/csv_format.hpp>
#include <weir/connectors/file_rows.hpp>
#include <weir/connectors/json_format.hpp>
#include <weir/connectors/text_lines.hpp>
#include <weir/connectors/timed_line.hpp>
#include <weir/dataflow/source.hpp>

namespace weir {

/// Reads the rows of one file. Positions are those of rows: byte and line.
template <class T>
class FileReader final : public SplitReader<T> {
 public:
  explicit FileReader(std::unique_ptr<UntypedReader> rows) : rows_(std::move(rows)) {}

  ReadResult read(Batch<T>& batch, std::size_t max_records) override {
    std::vector<T>& records = batch.records.own();
    max_records = batch_room<T>(max_records);
    records.reserve(std::min(max_records, usual_));
    const ReadResult result = rows_->read(batch, value_type<std::vector<T>>(), &records, max_records);
    usual_ = records.size();
    return result;
  }
  SplitPosition position() const override { return rows_->position(); }

 private:
  std::unique_ptr<UntypedReader> rows_;
  std::size_t usual_ = 0;  // records in the batch before
};

namespace detail {

/// The rows of a format that is not Weir's own.
template <class F>
class ParserOf final : public RowParser {
 public:
  ParserOf(const F& format, std::string file) : reader_(format.reader(std::move(file))) {}

  bool expects_header() const override { return reader_.expects_header(); }
  std::optional<FormatError> bind(const Row& header) override { return reader_.bind(header); }
  std::optional<FormatError> parse(const Row& row, const ValueType& type, void* records) override {
    Parsed<typename F::Record> parsed = reader_.parse(row);
    if (!parsed) return parsed.error();
    type.add(records, [&](void* record) {
      *static_cast<typename F::Record*>(record) = *std::move(parsed);
      return true;
    });
    return std::nullopt;
  }

 private:
  decltype(std::declval<const F&>().reader(std::string{})) reader_;
};

}  // namespace detail

template <class F>
class FileSource final : public Source<typename F::Record>, public FileRows {
  using T = typename F::Record;

 public:
  FileSource(F format, FileOptions options) : FileRows(std::move(options)), format_(std::move(format)) {}

  std::vector<std::string> discover() override { return splits(); }
  std::string own_name(std::string file) const override { return own_name_of(std::move(file)); }
  std::unique_ptr<SplitReader<T>> open(const std::string& split, const SplitPosition& from, OperatorContext& context) override {
    return make_as<SplitReader<T>, FileReader<T>>(open_rows(split, from, reading(split), context));
  }
  std::unique_ptr<AnySplitReader> open_any(const std::string& split, const SplitPosition& from, OperatorContext& context) override {
    const auto make = [this, split](const OpenRows& open) { return make_as<AnySplitReader, FileReader<T>>(open(reading(split))); };
    return open_reader(split, from, make, context);
  }
  std::optional<Duration> rediscover() const override { return look_every(); }
  std::size_t concurrent_splits() const override { return options().side_by_side; }
  bool can_pause() const override { return true; }
  SplitLag split_lag_at(const std::string& split, const SplitPosition& at) const override { return unread_bytes(split, at); }

 private:
  RowReading reading(const std::string& split) const {
    if constexpr (requires { format_.make_parser(split); }) {
      return {format_.make_scanner(), format_.make_parser(split)};
    } else {
      return {any_scanner([format = format_](FilePosition start) { return format.scanner(start); }),
              std::make_unique<detail::ParserOf<F>>(format_, split)};
    }
  }

  F format_;
};

/// Rows of T's fields; see csv_format.hpp.
template <class T>
struct Csv {
  using Record = T;
  using Rejected = BadRow;
  static constexpr bool has_event_time = false;

  std::string path;
  char delimiter = ',';
  CsvHeader header = CsvHeader::Present;
  Follow follow = Follow::No;
  Duration look_every{1000};  // for new files, when they are followed
  BadRowOptions errors = {};
  std::uint64_t max_row_bytes = kMaxRowBytes;
  std::size_t side_by_side = kSideBySide;  // files of a task that are open at a time
  double rows_per_second = 0;  // of each file; 0: as many as it can
  CsvQuotes quotes = CsvQuotes::Enclose;
  std::optional<TimeUnit> time_unit = {};  // of times that are numbers: milliseconds, unless it is given; see time_numbers.hpp
  Encoding encoding = Encoding::Utf8;      // of files without a byte order mark; see text_encoding.hpp
  char decimal_point = '.';                // or a comma
  Notation notation = {};                  // names of fields, formats and zones of times; see notation.hpp

  std::unique_ptr<Source<T>> make() const {
    const CsvFormat<T> format({.delimiter = delimiter,
                               .header = header,
                               .max_row_bytes = max_row_bytes,
                               .quotes = quotes,
                               .time_unit = time_unit,
                               .decimal_point = decimal_point},
                              notation);
    return make_as<Source<T>, FileSource<CsvFormat<T>>>(
        format, FileOptions{path, follow, look_every, errors, side_by_side, rows_per_second, encoding, max_row_bytes});
  }
  bool emits_rejected() const { return errors.rows == BadRows::Collect; }
  std::vector<std::string> reads() const { return {path}; }
};

/// One JSON value per line, or objects in one array; see json_format.hpp.
template <class T>
struct JsonLines {
  using Record = T;
  using Rejected = BadRow;
  static constexpr bool has_event_time = false;

  std::string path;
  Follow follow = Follow::No;
  Duration look_every{1000};  // for new files, when they are followed
  BadRowOptions errors = {};
  std::uint64_t max_row_bytes = kMaxRowBytes;
  std::size_t side_by_side = kSideBySide;  // files of a task that are open at a time
  double rows_per_second = 0;  // of each file; 0: as many as it can
  std::optional<TimeUnit> time_unit = {};  // of times that are numbers: milliseconds, unless it is given; see time_numbers.hpp
  Encoding encoding = Encoding::Utf8;      // of files without a byte order mark; see text_encoding.hpp
  Notation notation = {};                  // names of fields, formats and zones of times; see notation.hpp

  std::unique_ptr<Source<T>> make() const {
    const JsonFormat<T> format({.max_row_bytes = max_row_bytes, .time_unit = time_unit}, notation);
    return make_as<Source<T>, FileSource<JsonFormat<T>>>(
        format, FileOptions{path, follow, look_every, errors, side_by_side, rows_per_second, encoding, max_row_bytes});
  }
  bool emits_rejected() const { return errors.rows == BadRows::Collect; }
  std::vector<std::string> reads() const { return {path}; }
};

struct TimedLines;

/// Lines as they are.
struct TextLines {
  using Record = std::string;
  using Rejected = BadRow;
  static constexpr bool has_event_time = false;

  std::string path;
  Follow follow = Follow::No;
  Duration look_every{1000};  // for new files, when they are followed
  BadRowOptions errors = {};
  std::uint64_t max_row_bytes = kMaxRowBytes;
  std::size_t side_by_side = kSideBySide;  // files of a task that are open at a time
  double rows_per_second = 0;  // of each file; 0: as many as it can
  Encoding encoding = Encoding::Utf8;  // of files without a byte order mark; see text_encoding.hpp

  /// Each line with the time that stands in it; see timed_line.hpp.
  TimedLines with_times(Notation notation = {}) const;

  std::unique_ptr<Source<std::string>> make() const;
  bool emits_rejected() const { return errors.rows == BadRows::Collect; }
  std::vector<std::string> reads() const { return {path}; }
};

struct TimedLines {
  using Record = TimedLine;
  using Rejected = BadRow;
  static constexpr bool has_event_time = false;

  TextLines lines;
  Notation notation = {};

  std::unique_ptr<Source<TimedLine>> make() const;
  bool emits_rejected() const { return lines.emits_rejected(); }
  std::vector<std::string> reads() const { return lines.reads(); }
};

}  // namespace weir
