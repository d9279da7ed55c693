#include <weir/connectors/file_source.hpp>

namespace weir {
namespace {

FileOptions file_options_of(const TextLines& lines) {
  return {lines.path,         lines.follow,          lines.look_every, lines.errors,
          lines.side_by_side, lines.rows_per_second, lines.encoding,   lines.max_row_bytes};
}

/// As much of a format as a file source needs.
struct TimedLineFormat {
  using Record = TimedLine;

  TextFormat lines;
  Notation notation;

  std::unique_ptr<AnyScanner> make_scanner() const {
    return any_scanner([format = lines](FilePosition start) { return format.scanner(start); });
  }
  std::unique_ptr<RowParser> make_parser(std::string file) const {
    return make_timed_line_parser(std::move(file), value_type<TimedLine>(), notation);
  }
};

}  // namespace

std::unique_ptr<Source<std::string>> TextLines::make() const {
  return std::make_unique<FileSource<TextFormat>>(TextFormat({.max_row_bytes = max_row_bytes}), file_options_of(*this));
}

TimedLines TextLines::with_times(Notation notation) const { return {*this, std::move(notation)}; }

std::unique_ptr<Source<TimedLine>> TimedLines::make() const {
  const TimedLineFormat format{TextFormat({.max_row_bytes = lines.max_row_bytes}), notation};
  format.make_parser(lines.path);  // refuses a wrong notation before there is a file
  return std::make_unique<FileSource<TimedLineFormat>>(format, file_options_of(lines));
}

}  // namespace weir
