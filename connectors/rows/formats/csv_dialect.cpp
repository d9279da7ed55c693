#include <weir/tables/csv_dialect.hpp>

#include <algorithm>
#include <charconv>
#include <utility>

#include <weir/tables/builtin_formats.hpp>

namespace weir::rows {
namespace {

/// Where rows end. A value; keeps the state between blocks.
class DialectRule {
 public:
  explicit DialectRule(const CsvDialect& dialect)
      : delimiter_(dialect.delimiter),
        quote_(dialect.quote),
        escape_(dialect.escape),
        has_comments_(dialect.has_comments),
        trims_(dialect.trims) {}

  std::size_t row_end(std::string_view bytes) {
    if (state_ == State::RowBegin) {
      lines_ = 1;
      const std::size_t end = bytes.find('\n');
      if (end != std::string_view::npos && is_whole_row(bytes.substr(0, end))) return end + 1;
      state_ = has_comments_ ? State::Blanks : State::FieldBegin;
    }
    for (std::size_t i = 0; i < bytes.size(); ++i) {
      state_ = after(bytes[i]);
      if (state_ == State::RowBegin) return i + 1;
      if (bytes[i] == '\n') ++lines_;
    }
    return std::string_view::npos;
  }
  std::uint64_t lines() const { return lines_; }
  bool blank(std::string_view text) const {
    if (!has_comments_) return false;
    const std::size_t first = text.find_first_not_of(' ');
    return first == std::string_view::npos || text[first] == '#';
  }

 private:
  enum class State : std::uint8_t { RowBegin, Blanks, Comment, FieldBegin, Plain, Quoted, BehindQuote };

  /// Nearly all rows: a line in which each quote that opens follows a delimiter, and is closed.
  bool is_whole_row(std::string_view line) const {
    if (escape_ && line.find(*escape_) != std::string_view::npos) return false;
    if (!quote_) return true;
    for (std::size_t opening = line.find(*quote_); opening != std::string_view::npos;) {
      if (opening > 0 && line[opening - 1] != delimiter_ && line[opening - 1] != *quote_) return false;
      const std::size_t closing = line.find(*quote_, opening + 1);
      if (closing == std::string_view::npos) return false;
      opening = line.find(*quote_, closing + 1);
    }
    return true;
  }

  State after(char c) {
    if (std::exchange(is_escaped_, false)) return state_;
    if (state_ == State::Comment) return c == '\n' ? State::RowBegin : state_;
    if (state_ == State::Blanks && (c == ' ' || c == '#')) return c == '#' ? State::Comment : state_;
    if (c == quote_ && state_ != State::Plain) return state_ == State::Quoted ? State::BehindQuote : State::Quoted;
    is_escaped_ = c == escape_;
    if (state_ == State::Quoted) return state_;
    if (c == '\n') return State::RowBegin;
    const bool is_trimmed = trims_ && state_ != State::Plain && static_cast<unsigned char>(c) <= ' ';
    return c == delimiter_ || is_trimmed ? State::FieldBegin : State::Plain;
  }

  char delimiter_;
  std::optional<char> quote_;
  std::optional<char> escape_;
  bool has_comments_;
  bool trims_;
  State state_ = State::RowBegin;
  bool is_escaped_ = false;
  std::uint64_t lines_ = 1;
};

std::optional<char> character_of(const TableOptions& options, std::string_view key) {
  const auto text = options.text(key);
  if (text && text->size() != 1) options.refuse(key, "must be one character of ASCII, not " + quoted_excerpt(*text));
  return text ? std::optional(text->front()) : std::nullopt;
}

/// It may be written with one of Java's escapes.
char delimiter_of(const TableOptions& options) {
  const std::string text = options.text("field-delimiter").value_or(",");
  if (text.size() == 2 && text[0] == '\\') {
    const std::size_t letter = std::string_view("tbf").find(text[1]);
    if (letter != std::string_view::npos) return std::string_view("\t\b\f")[letter];
    if (text[1] == '\\' || text[1] == '|' || text[1] == '\'') return text[1];
  }
  if (text.size() > 1 && text[0] == '\\') {
    const bool is_hex = text[1] == 'u' && text.size() == 6;
    unsigned code = 0;
    const auto [end, error] = std::from_chars(&text[is_hex ? 2 : 1], text.data() + text.size(), code, is_hex ? 16 : 8);
    if (error == std::errc() && end == text.data() + text.size() && code < 0x80 && code != '\n') return static_cast<char>(code);
  }
  return character_of(options, "field-delimiter").value_or(',');
}

CsvDialect csv_dialect_of(const TableOptions& options) {
  CsvDialect dialect;
  dialect.delimiter = delimiter_of(options);
  dialect.quote = character_of(options, "quote-character").value_or('"');
  if (options.flag("disable-quote-character").value_or(false)) {
    if (options.has("quote-character")) options.refuse("quote-character", "cannot be set where quotes are disabled");
    dialect.quote.reset();
  }
  dialect.escape = character_of(options, "escape-character");
  dialect.between_elements = options.text("array-element-delimiter").value_or(";");
  if (dialect.between_elements.empty()) options.refuse("array-element-delimiter", "must not be empty");
  dialect.null_literal = options.text("null-literal");
  dialect.times = static_cast<TimeStandard>(options.choice("timestamp-format.standard", {"SQL", "ISO-8601"}).value_or(0));
  dialect.has_header = options.flag("header").value_or(false);
  dialect.has_comments = options.flag("allow-comments").value_or(false);
  dialect.ignores_errors = options.flag("ignore-parse-errors").value_or(false);
  dialect.trims = options.flag("trim-spaces").value_or(false);
  dialect.ignores_surplus = options.flag("ignore-trailing-unmappable").value_or(false);
  dialect.allows_last_delimiter = options.flag("allow-trailing-comma").value_or(true);
  dialect.needs_all_fields = options.flag("fail-on-missing-columns").value_or(false);
  dialect.empty_is_null = options.flag("empty-string-as-null").value_or(false);
  dialect.decimals = options.flag("write-bigdecimal-in-scientific-notation").value_or(true) ? DecimalStyle::Shortest : DecimalStyle::Plain;
  return dialect;
}

void require_csv_types(const Fields& fields) {
  for (const Field& field : fields) {
    if (std::ranges::none_of(field.type.fields, &DataType::is_nested, &Field::type)) continue;
    throw TableError({.column = field.name},
                     "CSV has no MAP, and only plain values in an ARRAY or a ROW, but " + field.name + " is " + to_text(field.type));
  }
}

class CsvTableFormat final : public TableFormat {
 public:
  explicit CsvTableFormat(CsvDialect dialect) : dialect_(std::move(dialect)) {}

  Facts facts() const override { return {.extension = "csv", .bad_rows = dialect_.ignores_errors ? BadRows::Skip : BadRows::Fail}; }
  std::unique_ptr<AnyScanner> scanner() const override { return csv_scanner(dialect_); }
  std::unique_ptr<RowDecoder> decoder(std::string place, const FormatReading& reading) const override {
    require_csv_types(reading.fields);
    return csv_decoder(std::move(place), reading, dialect_);
  }
  std::unique_ptr<RowEncoder> encoder(const Fields& fields) const override {
    require_csv_types(fields);
    return csv_encoder(fields, dialect_);
  }

 private:
  CsvDialect dialect_;
};

}  // namespace

std::unique_ptr<AnyScanner> csv_scanner(const CsvDialect& dialect) {
  return any_scanner([rule = DialectRule(dialect)](FilePosition start) { return RowScanner<DialectRule>(rule, start); });
}

OptionRules csv_format_options() {
  return {{"field-delimiter"},
          {"disable-quote-character"},
          {"quote-character"},
          {"allow-comments"},
          {"ignore-parse-errors"},
          {"array-element-delimiter"},
          {"escape-character"},
          {"null-literal"},
          {"write-bigdecimal-in-scientific-notation"},
          {"trim-spaces"},
          {"ignore-trailing-unmappable"},
          {"allow-trailing-comma"},
          {"fail-on-missing-columns"},
          {"empty-string-as-null"},
          {"timestamp-format.standard"},
          {"header"}};
}

TableFormatPtr csv_format(const TableOptions& options) { return std::make_shared<CsvTableFormat>(csv_dialect_of(options)); }

}  // namespace weir::rows
