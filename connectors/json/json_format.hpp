// JSON lines hold one value per line, and values can be anything a Record can be. JsonFormat<T> maps them:
//
//   record            object; unknown members are ignored, of a repeated one the last counts
//   optional          null or absent
//   map               object where keys are text, else array of [key, value]
//   vector            array;  pair, tuple: array of exactly that many
//   EventTime         ISO 8601 in UTC, written by option as milliseconds since 1970; both are read, and other units by option
//   Duration          milliseconds; a text with a unit ("10s", "5min") is read too
//   enum, char        its integer;  bool: true, false
//   integers          whole numbers within the type's range; 3.0 is one
//   float, double     numbers, written in the shortest form that reads back equal; see below
//   text              string; bytes that are not UTF-8 are written as U+FFFD
//
// A member that is absent or null where the field is not optional is an error. JSON has no NaN and no
// infinity: they are written as null, and null is refused for a plain double and absent for an optional one.
// Blank lines are no rows. Errors name the file, the line, the column and the field's path: bids[3].price.
#pragma once

#include <weir/connectors/format.hpp>
#include <weir/connectors/json_reading.hpp>
#include <weir/connectors/json_writing.hpp>
#include <weir/connectors/text_lines.hpp>

namespace weir {

/// Rows are lines that hold anything but blanks.
struct JsonLineRule : LineRule {
  bool blank(std::string_view text) const {
    return text.find_first_not_of(" \t\r") == std::string_view::npos;
  }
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
  JsonRowParser(std::string file, const ValueType& record, const JsonOptions& options);
  ~JsonRowParser() override;
  JsonRowParser(JsonRowParser&&) noexcept;
  JsonRowParser& operator=(JsonRowParser&&) noexcept;

  std::optional<FormatError> parse(const Row& row, const ValueType& type, void* records) override;
  std::string take_warning() override { return std::exchange(warning_, {}); }
  bool checks_utf8() const override { return true; }

 private:
  std::string file_;
  std::unique_ptr<DirectJson> direct_;
  JsonDocument document_;
  TimeNumbers times_;
  std::string warning_;
};

template <Record T>
using JsonReader = RecordReader<T, JsonRowParser>;

template <Record T>
class JsonFormat {
 public:
  using Record = T;

  explicit JsonFormat(const JsonOptions& options = {}) : options_(options) {}

  JsonScanner scanner(FilePosition start = {}) const {
    return JsonScanner({}, start, options_.max_row_bytes);
  }
  JsonReader<T> reader(std::string file) const { return JsonReader<T>(std::move(file), options_); }
  std::string header() const { return {}; }
  void append(std::string& out, const T& record) const {
    append_json(out, value_type<T>(), &record, options_.times);
    out += '\n';
  }

  // For file sources.
  std::unique_ptr<AnyScanner> make_scanner() const { return make_json_scanner(options_); }
  std::unique_ptr<RowParser> make_parser(std::string file) const {
    return std::make_unique<JsonRowParser>(std::move(file), value_type<T>(), options_);
  }

 private:
  JsonOptions options_;
};

}  // namespace weir
