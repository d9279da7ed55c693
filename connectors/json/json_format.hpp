// JSON lines hold one value per line, and values can be anything a Record can be. JsonFormat<T> maps them:
//
//   record            object; unknown members are ignored, of a repeated one the last counts; other spellings of names: field_names.hpp
//   optional          null or absent; NaN and "" too, where they are no value of the field
//   map               object where keys are text, else array of [key, value]
//   vector            array;  pair, tuple: array of exactly that many
//   EventTime,        ISO 8601, written by option as milliseconds since 1970; both are read, as are the usual forms (time_format.hpp)
//   Timestamp         and other units by option. Other forms and zones: notation.hpp
//   Date              "2024-04-17";  TimeOfDay: "09:30:00.250"
//   Duration          milliseconds; a text with a unit ("10s", "5min") is read too
//   enum              its symbol, if WEIR_ENUM names it, or its integer;  char: its integer;  bool: true, false
//   integers          whole numbers within the type's range; 3.0 is one
//   float, double     numbers, written with the fewest digits that read back equal; see below
//   Decimal           a number, exactly; written with all digits of its scale
//   text              string; bytes that are not UTF-8 are written as U+FFFD, and half a surrogate pair is read as that
//   JsonText          any value
//
// Numbers and bool are also read from strings, and a text from a number or bool, as it is written. A member that is absent or null where
// the field is not optional is an error. JSON has no NaN and no infinity: they are written as null, and null is refused for a plain
// double and absent for an optional one. The words NaN and Infinity are read all the same.
// Sources also read objects from one array, and from several lines each: line_ends.hpp.
// Blank lines are no rows. Errors name the file, the line, the column and the field's path: bids[3].price.
#pragma once

#include <weir/base/make_as.hpp>
#include <weir/connectors/format.hpp>
#include <weir/connectors/json_reading.hpp>
#include <weir/connectors/json_writing.hpp>
#include <weir/connectors/notation.hpp>
#include <weir/connectors/text_lines.hpp>

namespace weir {

/// Rows are lines that hold anything but blanks.
struct JsonLineRule : LineRule {
  // NOLINTNEXTLINE(bugprone-derived-method-shadowing-base-method): scanners choose by type
  bool blank(std::string_view text) const { return text.find_first_not_of(" \t\r") == std::string_view::npos; }
};

using JsonScanner = RowScanner<JsonLineRule>;

struct JsonOptions {
  TimeStyle times = TimeStyle::Iso;
  std::uint64_t max_row_bytes = kMaxRowBytes;
  std::optional<TimeUnit> time_unit = {};  // of times that are read from numbers; see time_numbers.hpp
};

std::unique_ptr<AnyScanner> make_json_scanner(const JsonOptions& options);

class DirectJson;

/// Reads the lines of one file, most of them directly.
class JsonRowParser final : public RowParser {
 public:
  JsonRowParser(std::string file, const ValueType& record, const JsonOptions& options, const Notation& notation = {});
  ~JsonRowParser() override;
  JsonRowParser(JsonRowParser&&) noexcept;
  JsonRowParser& operator=(JsonRowParser&&) noexcept;

  std::optional<FormatError> parse(const Row& row, const ValueType& type, void* records) override;
  ParsedRows parse_usual_rows(std::string_view text, std::size_t most, const ValueType& type, void* records) override;
  FormatWarning pop_warning() override;
  bool checks_utf8() const override { return true; }
  bool reads_rows_apart() const override { return true; }
  RowContent content() const override;

 private:
  std::string file_;
  std::shared_ptr<const ValueType> record_;  // with nobody else
  std::unique_ptr<DirectJson> direct_;
  std::uint64_t max_row_bytes_;
  JsonDocument document_;
  TimeNumbers times_;
  std::vector<FormatWarning> warnings_;
  std::vector<std::string> near_misses_;  // that people were warned of
};

template <Record T>
using JsonReader = RecordReader<T, JsonRowParser>;

template <Record T>
class JsonFormat {
 public:
  using Record = T;

  explicit JsonFormat(const JsonOptions& options = {}, const Notation& notation = {})
      : options_(options), notation_(shared_copy(notation)), type_(notated(value_type<T>(), notation)) {}

  JsonScanner scanner(FilePosition start = {}) const { return JsonScanner({}, start, options_.max_row_bytes); }
  JsonReader<T> reader(std::string file) const { return JsonReader<T>(std::move(file), options_, *notation_); }
  std::string header() const { return {}; }
  void append(std::string& out, const T& record) const {
    append_json(out, *type_, &record, notation_->times.value_or(options_.times));
    out += '\n';
  }
  /// The same for each, and faster.
  void append_all(std::string& out, std::span<const T> records) const {
    append_json_lines(out, *type_, {records.data(), sizeof(T), records.size()}, notation_->times.value_or(options_.times));
  }

  // For file sources.
  std::unique_ptr<AnyScanner> make_scanner() const { return make_json_scanner(options_); }
  std::unique_ptr<RowParser> make_parser(std::string file) const {
    return make_as<RowParser, JsonRowParser>(std::move(file), value_type<T>(), options_, *notation_);
  }

 private:
  JsonOptions options_;
  std::shared_ptr<const Notation> notation_;  // with its copies
  std::shared_ptr<const ValueType> type_;     // with its copies
};

}  // namespace weir
