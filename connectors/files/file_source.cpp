#include <weir/connectors/file_source.hpp>

#include <weir/connectors/fast_lines.hpp>

namespace weir {
namespace {

FileOptions file_options_of(const TextLines& lines) {
  return {lines.path,         lines.follow,          lines.look_every, lines.errors,
          lines.side_by_side, lines.rows_per_second, lines.encoding,   lines.max_row_bytes};
}

/// Its records are the std::vector<std::string> of a FileReader.
class PlainLineParser final : public RowParser {
 public:
  PlainLineParser(std::string file, TextOptions options) : file_(std::move(file)), options_(options) {}

  std::optional<FormatError> parse(const Row& row, const ValueType& /*type*/, void* records) override {
    if (row.cut) return row_too_long(file_, row);
    static_cast<std::vector<std::string>*>(records)->emplace_back(row.text);
    return std::nullopt;
  }
  ParsedRows parse_usual_rows(std::string_view text, std::size_t most, const ValueType& type, void* records) override {
    return for_fast_lines(text.substr(0, options_.max_row_bytes), most, [&](const Row& row) { return !parse(row, type, records); });
  }
  bool checks_utf8() const override { return true; }  // any bytes will do

 private:
  std::string file_;
  TextOptions options_;
};

/// These two are as much of a format as a file source needs.
struct PlainLineFormat {
  using Record = std::string;

  TextOptions options;

  std::unique_ptr<AnyScanner> make_scanner() const {
    return any_scanner([format = TextFormat(options)](FilePosition start) { return format.scanner(start); });
  }
  std::unique_ptr<RowParser> make_parser(std::string file) const { return std::make_unique<PlainLineParser>(std::move(file), options); }
};

struct TimedLineFormat {
  using Record = TimedLine;

  PlainLineFormat lines;
  Notation notation;

  std::unique_ptr<AnyScanner> make_scanner() const { return lines.make_scanner(); }
  std::unique_ptr<RowParser> make_parser(std::string file) const {
    return make_timed_line_parser(std::move(file), value_type<TimedLine>(), notation);
  }
};

}  // namespace

std::unique_ptr<Source<std::string>> TextLines::make() const {
  return std::make_unique<FileSource<PlainLineFormat>>(PlainLineFormat{{max_row_bytes}}, file_options_of(*this));
}

TimedLines TextLines::with_times(Notation notation) const { return {*this, std::move(notation)}; }

std::unique_ptr<Source<TimedLine>> TimedLines::make() const {
  const TimedLineFormat format{{{lines.max_row_bytes}}, notation};
  format.make_parser(lines.path);  // refuses a wrong notation before there is a file
  return std::make_unique<FileSource<TimedLineFormat>>(format, file_options_of(lines));
}

}  // namespace weir
