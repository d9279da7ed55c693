// CSV files hold records whose columns are named in a header or go by position; both ends must agree on what
// a value looks like. CsvFormat<T> reads and writes any WEIR_RECORD of plain fields:
//
//   numbers       as from_chars reads them; with a plus sign too, and integers also as 3.0, but not as 3.000, which may be three thousand.
//                 Doubles are written with the fewest digits that read back equal. With a decimal comma by option
//   Decimal       exactly; written with all digits of its scale
//   bool          true false 1 0, also True and TRUE; written true, false
//   enum          its symbol, if WEIR_ENUM names it, or its integer
//   EventTime,    a usual form (time_format.hpp), or a number, of milliseconds since 1970 unless an option names another unit; written
//   Timestamp     as ISO 8601 or as milliseconds. Other forms and zones: notation.hpp
//   Date          2024-04-17;  TimeOfDay: 09:30:00.250
//   Duration      with its unit, as 250ms, 10s, 5min, 2h, 7d, or milliseconds as digits alone; written as the latter
//   text          written as it is, quoted only where needed; a JsonText must be JSON
//   optional      empty is absent; "" in quotes is a present, empty text
//
// Reading with a header: columns find their fields by name, in any order; where no name is the same, one that is spelled alike will do
// (field_names.hpp). Columns without a field are ignored; a field without a column must be optional. Without a header: exactly
// the record's fields, in order. Blanks around values that are not text do not count, nor do empty fields behind the last column, nor rows
// of nothing but delimiters and blanks, unless such a row is a record. Where the header has a blank behind every delimiter, those of text do
// not count either. Sources pass over rows above the header, such as a title, and take ; | or tab for the comma where the header has that.
// Lists, maps and nested records do not compile.
// Caveat: a blank line is no row, so a record whose only field is an absent optional is written as "" (and
// if that field is text, it comes back as present and empty).
#pragma once

#include <memory>
#include <vector>

#include <weir/base/make_as.hpp>
#include <weir/connectors/csv_row.hpp>
#include <weir/connectors/notation.hpp>
#include <weir/connectors/time_numbers.hpp>

namespace weir {

enum class CsvHeader { Present, None };

struct CsvOptions {
  char delimiter = ',';
  CsvHeader header = CsvHeader::Present;
  TimeStyle times = TimeStyle::Iso;
  std::uint64_t max_row_bytes = kMaxRowBytes;
  CsvQuotes quotes = CsvQuotes::Enclose;
  std::optional<TimeUnit> time_unit = {};  // of times that are read from numbers; see time_numbers.hpp
  char decimal_point = '.';                // or a comma
  CsvFormulas formulas = CsvFormulas::Keep;
};

/// With what the notation has in place of them. Throws as require_usable() does.
CsvOptions with_notation(CsvOptions options, const Notation& notation);

namespace detail {

template <class T>
concept CsvScalar = std::is_arithmetic_v<T> || std::is_enum_v<T> || TextType<T> || std::is_same_v<T, EventTime> ||
                    std::is_same_v<T, Duration> || LogicalType<T>;

template <class T>
concept CsvCell = CsvScalar<T> || CsvScalar<Encoded<T>>;

template <class T>
concept CsvValue = CsvCell<T> || (IsOptional<T>::value && CsvCell<typename T::value_type>);

template <NamedRecord T>
constexpr bool has_only_csv_fields() {
  return std::apply([]<class... F>(const F&...) { return sizeof...(F) > 0 && (CsvValue<typename F::type> && ...); }, fields_of<T>());
}

}  // namespace detail

/// Throws Failure when numbers, times or quotes could not be told from the delimiter.
void require_usable(const CsvOptions& options);

std::unique_ptr<AnyScanner> make_csv_scanner(const CsvOptions& options);

std::string csv_header(const ValueType& record, const CsvOptions& options);
void append_csv(std::string& out, const ValueType& type, const void* record, const CsvOptions& options);
void append_csv_rows(std::string& out, const ValueType& type, RecordRun records, const CsvOptions& options);

class CsvCells;

/// Reads the rows of one file, whose columns find their fields by the header or by their places.
class CsvRowParser final : public RowParser {
 public:
  CsvRowParser(std::string file, const ValueType& record, const CsvOptions& options, const Notation& notation = {});

  bool expects_header() const override { return options_.header == CsvHeader::Present; }
  std::optional<FormatError> bind(const Row& header) override;
  std::optional<char> bind_by_other_delimiter(const Row& header) override;
  std::optional<FormatError> parse(const Row& row, const ValueType& type, void* records) override;
  ParsedRows parse_usual_rows(std::string_view text, std::size_t most, const ValueType& type, void* records) override;
  FormatWarning pop_warning() override;
  bool reads_rows_apart() const override { return true; }

 private:
  /// What can be wrong with the text of one field.
  enum class Fault : std::uint8_t { None, Empty, Malformed, OutOfRange, OtherUnit, NotUtf8, Misread };

  bool read(const Row& row, void* record);
  /// These fill records that lie side by side from the rows that `cells_` has split. They return how many are right.
  std::size_t read_columns(std::byte* records, std::size_t stride, std::size_t rows);
  template <class Masks>
  std::size_t read_column(std::size_t index, std::byte* records, std::size_t stride, std::size_t rows);
  bool read_cell(CsvField cell, const ValueType& type, void* value);
  Fault read(const CsvField& field, const Row& row, const ValueType& type, void* value);
  Fault read_plain(std::string_view text, const char* row_end, const ValueType& type, void* value);
  Fault read_unusual(std::string_view text, const char* row_end, const ValueType& type, void* value);
  Fault read_forms(std::string_view text, const char* row_end, const ValueType& type, void* value);
  Fault read_exactly(std::string_view text, const char* row_end, const ValueType& type, void* value);

  CsvFields fields_of(const Row& row, std::string& scratch) const {
    return CsvFields(row.text, options_.delimiter, scratch, options_.quotes, blanks_);
  }
  bool refuse(FormatError error);
  std::optional<FormatError> bind_names(const Row& header, const std::vector<std::string>& names);
  FormatError cut_row(const Row& row) const;
  FormatError bad_field(const Row& row, const CsvField& field, const ValuePart& part, Fault fault) const;
  FormatError bad_row(const Row& row, const CsvFields& walk) const;
  FormatError plain_quote(const Row& row, const CsvField& field) const;
  FormatError wrong_width(const Row& row) const;

  std::string file_;
  std::shared_ptr<const ValueType> record_;  // with its copies
  CsvOptions options_;
  bool may_change_delimiter_;
  bool is_plain_;                          // no option needs read_unusual()
  bool has_fast_path_;                     // nor does a field
  std::vector<const ValuePart*> columns_;  // the field of each column of the file, or null
  std::size_t least_width_ = 0;            // without columns at the end that have no name
  CsvBlanks blanks_ = CsvBlanks::Keep;
  std::shared_ptr<CsvCells> cells_;  // made when it is needed; with its copies
  std::string scratch_;
  TimeNumbers times_;
  std::optional<FormatError> error_;  // of the row that is read
  std::string complaint_;             // these two: of a field that was misread
  std::string advice_;
  std::vector<FormatWarning> warnings_;
};

template <NamedRecord T>
using CsvReader = RecordReader<T, CsvRowParser>;

template <NamedRecord T>
class CsvFormat {
  static constexpr bool fits = detail::has_only_csv_fields<T>();
  static_assert(fits, "a CSV record has only numbers, bool, enums, text, event times, durations and "
                      "optionals of these; use JSON for others");

 public:
  using Record = T;

  explicit CsvFormat(const CsvOptions& options = {}, const Notation& notation = {})
      : options_(with_notation(options, notation)), notation_(shared_copy(notation)), type_(notated(value_type<T>(), notation)) {}

  CsvScanner scanner(FilePosition start = {}) const {
    return CsvScanner(CsvRule(options_.delimiter, options_.quotes), start, options_.max_row_bytes);
  }
  CsvReader<T> reader(std::string file) const { return CsvReader<T>(std::move(file), options_, *notation_); }
  std::string header() const { return csv_header(*type_, options_); }
  void append(std::string& out, const T& record) const { append_csv(out, *type_, &record, options_); }
  /// The same for each, and faster.
  void append_all(std::string& out, std::span<const T> records) const {
    append_csv_rows(out, *type_, {records.data(), sizeof(T), records.size()}, options_);
  }

  // For file sources.
  std::unique_ptr<AnyScanner> make_scanner() const { return make_csv_scanner(options_); }
  std::unique_ptr<RowParser> make_parser(std::string file) const {
    return make_as<RowParser, CsvRowParser>(std::move(file), value_type<T>(), options_, *notation_);
  }

 private:
  CsvOptions options_;
  std::shared_ptr<const Notation> notation_;  // with its copies
  std::shared_ptr<const ValueType> type_;     // with its copies
};

}  // namespace weir
