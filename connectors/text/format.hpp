// Sources and sinks move bytes; what the bytes mean is a format's business. A format is a small value that
// a generic source or sink takes as a type: it cuts a file into rows, reads a row as a record and appends a
// record to text. CsvFormat<T>, JsonFormat<T> and TextFormat are formats.
//
//   file := header? row*                        a format with a header must see it before any row
//
// Reading is split in two so that a source can resume: the scanner is pure bytes, offsets and lines, and is
// started anew at any row's position; the reader is what a file's header says about its columns.
// Nothing here reads a file, a clock or a lock. One thread per scanner and reader.
#pragma once

#include <algorithm>
#include <array>
#include <charconv>
#include <concepts>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>

#include <weir/base/check.hpp>
#include <weir/base/result.hpp>
#include <weir/base/time.hpp>
#include <weir/connectors/format_warning.hpp>
#include <weir/record/value_type.hpp>

namespace weir {

/// Returns the value within an optional, or null if it is absent. A value of any other type is returned as it is.
inline const void* present_in(const ValueType& type, const void* value) {
  if (type.kind != Kind::Optional) return value;
  const void* present = nullptr;
  type.each(value, [&](const void* element) { present = element; });
  return present;
}
inline const void* present_in(const ValuePart& part, const void* whole) { return present_in(*part.type, part.of(whole)); }

/// The place of a byte in a file. Store it in a checkpoint; seek to `offset` and start a scanner there.
struct FilePosition {
  std::uint64_t offset = 0;  // bytes
  std::uint64_t line = 1;

  friend bool operator==(const FilePosition&, const FilePosition&) = default;
};

/// One row of a file, without its line end. The text is borrowed from the scanner that found it.
struct Row {
  std::string_view text{};
  FilePosition begin{};
  bool cut = false;        // longer than the scanner's limit: the text is only its beginning
  std::size_t behind = 0;  // bytes behind the text that can be read, too; they mean nothing
  bool not_utf8 = false;   // the file's reader found bytes in it that are no text
};

/// What is wrong with a row. The message is one line, begins with file:line:column and is for people.
struct FormatError {
  std::string message;
  std::uint64_t line = 0;    // from 1
  std::uint64_t column = 0;  // bytes, from 1
  bool swallows_lines = false;  // the row may hold others: only its first line is known to be bad
  bool empty = false;           // the row has no values at all: there is nothing to leave out
  SharedErrorDetails details = {};
  std::string_view file_advice = {};  // a constant at the end of the message that applies only to files
  std::size_t place_bytes = 0;        // the length of the place with which the message begins; 0 if it is unknown

  /// Composes the message as "PLACE: REASON".
  static FormatError at(std::string place, std::string_view reason, std::uint64_t line, std::uint64_t column);
  std::string_view place() const { return std::string_view(message).substr(0, place_bytes); }
  /// Includes any advice that was appended to the message.
  std::string_view reason() const { return std::string_view(message).substr(place_bytes == 0 ? 0 : place_bytes + 2); }
  void set_place(std::string_view place);
  FormatWarning as_warning(std::string_view kind = {}) const { return {std::string(place()), std::string(reason()), kind}; }

  friend bool operator==(const FormatError&, const FormatError&) = default;
};

/// A record or a FormatError. Reading the value of an error is a Bug.
template <class T>
class [[nodiscard]] Parsed {
 public:
  Parsed(T value) : content_(std::in_place_index<0>, std::move(value)) {}
  Parsed(FormatError error) : content_(std::in_place_index<1>, std::move(error)) {}

  bool ok() const { return content_.index() == 0; }
  explicit operator bool() const { return ok(); }

  T& operator*() & { return checked(); }
  T&& operator*() && { return std::move(checked()); }
  const T& operator*() const& { return const_cast<Parsed*>(this)->checked(); }
  T* operator->() { return &checked(); }

  const FormatError& error() const {
    WEIR_CHECK(!ok(), "a parsed row has no error");
    return *std::get_if<1>(&content_);
  }

 private:
  T& checked() {
    WEIR_CHECK(ok(), "a malformed row has no record:", error().message);
    return *std::get_if<0>(&content_);
  }

  std::variant<T, FormatError> content_;
};

/// How event times are written. Both are read, whichever is chosen. Times outside the years 0 to 9999 have no
/// ISO form and are always written as milliseconds.
enum class TimeStyle { Iso, Milliseconds };

/// A row longer than this is refused: an unclosed quote must not pull a whole file into memory.
inline constexpr std::uint64_t kMaxRowBytes = 16 << 20;

/// Cuts the bytes of a file into rows. See RowScanner, the only model.
template <class S>
concept Scanner = requires(S scanner, const S& seen, std::string_view block) {
  scanner.feed(block);
  scanner.finish();
  { scanner.next() } -> std::same_as<std::optional<Row>>;
  { seen.position() } -> std::same_as<FilePosition>;
};

/// Reads the rows of one file. Where it expects a header, `bind` takes the file's first row, on resume too,
/// and returns what is wrong with it; `parse` comes after that.
template <class R, class T>
concept RowReader = requires(R reader, const R& seen, const Row& row) {
  { seen.expects_header() } -> std::same_as<bool>;
  { reader.bind(row) } -> std::same_as<std::optional<FormatError>>;
  { reader.parse(row) } -> std::same_as<Parsed<T>>;
};

/// Rows that are objects of JSON may also stand in an array, or take several lines each: line_ends.hpp.
enum class RowContent : std::uint8_t { Any, JsonObjects };

/// Records that lie side by side.
struct RecordRun {
  const void* first;
  std::size_t stride;  // bytes
  std::size_t count;
};

/// How far RowParser::parse_usual_rows() has come.
struct ParsedRows {
  std::size_t rows = 0;
  std::size_t lines = 0;
  std::size_t bytes = 0;  // with the line ends
};

/// Reads the rows of one file as records of a type that it does not know. A reader of rows of type T is a RecordReader<T, …>.
class RowParser : public FormatWarnings {
 public:
  virtual bool expects_header() const { return false; }
  virtual std::optional<FormatError> bind(const Row&) { return std::nullopt; }
  /// Adds the row's record to `records`, a container of type `type`, or says what is wrong with the row.
  virtual std::optional<FormatError> parse(const Row& row, const ValueType& type, void* records) = 0;
  /// Whether it finds bytes that are no UTF-8 by itself, without Row::not_utf8.
  virtual bool checks_utf8() const { return false; }
  /// After bind() has refused a row: takes it as the header if it is one with another delimiter, and returns that.
  virtual std::optional<char> bind_by_other_delimiter(const Row&) { return std::nullopt; }
  virtual RowContent content() const { return RowContent::Any; }
  /// A quicker way through a file, without its scanner: adds the records of up to `most` rows from the beginning of `text`, which goes
  /// on beyond them. It stops before a row that is in any way unusual.
  virtual ParsedRows parse_usual_rows(std::string_view /*text*/, std::size_t /*most*/, const ValueType& /*type*/, void* /*records*/) {
    return {};
  }
  /// Whether several parsers should share a file (read_ahead.hpp): no row changes what it makes of later ones, and parsing is more work
  /// than handing a record to another core.
  virtual bool reads_rows_apart() const { return false; }
};

/// What a row parser P reads, as T.
template <class T, class P>
class RecordReader {
 public:
  template <class... Options>
  explicit RecordReader(std::string file, const Options&... options) : parser_(std::move(file), value_type<T>(), options...) {}

  bool expects_header() const { return parser_.expects_header(); }
  std::optional<FormatError> bind(const Row& header) { return parser_.bind(header); }
  Parsed<T> parse(const Row& row) {
    std::optional<T> record;
    if (auto error = parser_.parse(row, value_type<std::optional<T>>(), &record)) return *std::move(error);
    return *std::move(record);
  }

 private:
  P parser_;
};

/// A way to read and write records of type T as rows of text. `header` is what a file begins with (it may be
/// empty); `append` adds one record with its line end. `scanner` and `reader` are made once per file.
template <class F, class T>
concept Format = std::copyable<F> && std::same_as<typename F::Record, T> &&
    requires(const F& format, std::string file, FilePosition position, std::string& out,
             const T& record) {
  { format.scanner(position) } -> Scanner;
  { format.reader(file) } -> RowReader<T>;
  { format.header() } -> std::same_as<std::string>;
  format.append(out, record);
};

/// Appends each record, some at a time if the format has `append_all`. Calls `flush()` whenever `out` has `enough_bytes`.
template <class F, class Flush>
void append_all(const F& format, std::string& out, std::span<const typename F::Record> records, std::size_t enough_bytes, Flush flush) {
  constexpr std::size_t kTogether = 256;
  for (std::size_t count = 1; !records.empty(); records = records.subspan(count)) {
    if constexpr (requires { format.append_all(out, records); }) {
      count = std::min(records.size(), kTogether);
      format.append_all(out, records.first(count));
    } else {
      format.append(out, records.front());
    }
    if (out.size() >= enough_bytes) flush();
  }
}

/// The error of `row` at the byte `at` of its text: prefixed with the place, lines inside the row counted.
FormatError format_error(std::string_view file, const Row& row, std::size_t at,
                         std::string_view text);

/// The error of a row whose text was cut.
FormatError row_too_long(std::string_view file, const Row& row);

/// Enough of a value to recognise it, short enough for one line.
inline constexpr std::size_t kExcerptBytes = 40;

/// The beginning of a text in quotes for a message, control characters as \xNN.
std::string quoted_excerpt(std::string_view text, std::size_t max_bytes = kExcerptBytes);

/// Appends a number of one of the kinds of integers.
void append_integer(std::string& out, Kind kind, const void* value);

/// Appends the fewest digits that read back as the same number, with an exponent only below 1e-7 and from 1e21 on, as JavaScript does.
void append_real(std::string& out, double number);
void append_real(std::string& out, float number);

/// Appends a time; see TimeStyle.
void append_time(std::string& out, EventTime time, TimeStyle style);

/// Reads a duration with its unit, or an integer as milliseconds. Empty when it is neither.
std::optional<Duration> read_duration(std::string_view text);

namespace detail {

/// Appends a number in its shortest form that reads back as the same number.
template <class Number>
void append_number(std::string& out, Number number) {
  std::array<char, 32> digits;
  const auto [end, error] = std::to_chars(digits.data(), digits.data() + digits.size(), number);
  out.append(digits.data(), end);
}

}  // namespace detail
}  // namespace weir
