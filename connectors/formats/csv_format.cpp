#include <weir/connectors/csv_format.hpp>

#include <weir/connectors/csv_formulas.hpp>
#include <weir/connectors/plain_rows.hpp>
#include <weir/connectors/value_texts.hpp>
#include <weir/encoding/ascii.hpp>

namespace weir {
namespace {

class CsvRows final : public AnyScanner {
 public:
  explicit CsvRows(const CsvOptions& options) : options_(options), scanner_(rule(), {}, options.max_row_bytes) {}

  void start_at(const FilePosition& position) override { scanner_ = CsvScanner(rule(), position, options_.max_row_bytes); }
  void feed(std::string_view block) override { scanner_.feed(block); }
  void finish() override { scanner_.finish(); }
  std::optional<Row> next() override { return scanner_.next(); }
  FilePosition position() const override { return scanner_.position(); }
  void use_delimiter(char delimiter) override {
    options_.delimiter = delimiter;
    scanner_.rule() = rule();
  }

 private:
  CsvRule rule() const { return CsvRule(options_.delimiter, options_.quotes); }

  CsvOptions options_;
  CsvScanner scanner_;
};

void append_text_field(std::string& out, std::string_view text, const CsvOptions& options) {
  if (options.formulas == CsvFormulas::Escape && is_formula(text)) append_csv_text(out, "'" + std::string(text), options.delimiter);
  else append_csv_text(out, text, options.delimiter);
}

/// Of the number that was appended from `begin` on.
void set_decimal_point(std::string& out, std::size_t begin, const CsvOptions& options) {
  const std::size_t point = options.decimal_point == '.' ? std::string::npos : out.find('.', begin);
  if (point == std::string::npos) return;
  out[point] = options.decimal_point;
  if (options.delimiter == options.decimal_point) out.insert(begin, 1, '"') += '"';
}

void append_spelled_field(std::string& out, const ValueType& type, const void* value, const CsvOptions& options) {
  const std::size_t begin = out.size();
  append_spelled(out, type, value, options.times);
  if (is_decimal(type.kind)) set_decimal_point(out, begin, options);
  if (type.notation == nullptr || is_decimal(type.kind)) return;
  const std::string time = out.substr(begin);  // its format may have the delimiter
  out.resize(begin);
  append_csv_text(out, time, options.delimiter);
}

void append_field(std::string& out, const ValueType& type, const void* value, const CsvOptions& options) {
  const std::size_t begin = out.size();
  switch (type.kind) {
    case Kind::Optional:
      return type.each(value, [&](const void* inner) {
        append_field(out, *type.element, inner, options);
        if (out.size() == begin) out += "\"\"";
      });
    case Kind::Text: return append_text_field(out, type.is_json && type.text(value).empty() ? "null" : type.text(value), options);
    case Kind::Bool: out += load<bool>(value) ? "true" : "false"; return;
    case Kind::Float32: append_real(out, load<float>(value)); return set_decimal_point(out, begin, options);
    case Kind::Float64: append_real(out, load<double>(value)); return set_decimal_point(out, begin, options);
    default: break;
  }
  if (is_spelled(type)) append_spelled_field(out, type, value, options);
  else if (type.kind == Kind::Time) append_time(out, load<EventTime>(value), options.times);
  else append_integer(out, type.kind, value);
}

}  // namespace

void require_usable(const CsvOptions& options) {
  const char c = options.delimiter;
  const bool printable = c == '\t' || (c >= ' ' && c <= '~');
  if (!printable || ascii::is_letter_or_digit(c) || std::string_view("\"+-.:_").find(c) != std::string_view::npos) {
    throw Failure(quoted_excerpt({&c, 1}) + " cannot be a CSV delimiter; use , ; | or tab");
  }
  if (options.decimal_point != '.' && options.decimal_point != ',')
    throw Failure(quoted_excerpt({&options.decimal_point, 1}) + " cannot be a decimal point; use . or ,");
}

CsvOptions with_notation(CsvOptions options, const Notation& notation) {
  options.times = notation.times.value_or(options.times);
  options.delimiter = notation.delimiter.value_or(options.delimiter);
  options.decimal_point = notation.decimal_point.value_or(options.decimal_point);
  options.quotes = notation.quotes.value_or(options.quotes);
  options.formulas = notation.formulas.value_or(options.formulas);
  require_usable(options);
  return options;
}

std::unique_ptr<AnyScanner> make_csv_scanner(const CsvOptions& options) { return std::make_unique<CsvRows>(options); }

std::string csv_header(const ValueType& record, const CsvOptions& options) {
  if (options.header == CsvHeader::None) return {};
  std::string line;
  for (const ValuePart& field : record.parts) {
    if (&field != record.parts.data()) line += options.delimiter;
    append_text_field(line, field.name, options);
  }
  return line + '\n';
}

void append_csv(std::string& out, const ValueType& type, const void* record, const CsvOptions& options) {
  const std::size_t begin = out.size();
  const bool is_plain = options.decimal_point == '.' && options.formulas == CsvFormulas::Keep;
  TextCursor row(out);
  for (const ValuePart& field : type.parts) {
    if (&field != type.parts.data()) row.append(options.delimiter);
    const void* const value = field.of(record);
    const char* const end = !is_plain                        ? nullptr
                            : field.type->kind == Kind::Text ? write_plain_text(row.room(), *field.type, value, options.delimiter)
                                                             : write_plain_number(row.room(), *field.type, value);
    if (end != nullptr) row.end_at(end);
    else append_field(row.flushed(), *field.type, value, options);
  }
  if (row.flushed().size() == begin) out += "\"\"";
  out += '\n';
}

void append_csv_rows(std::string& out, const ValueType& type, RecordRun records, const CsvOptions& options) {
  if (options.decimal_point != '.' || options.formulas != CsvFormulas::Keep || type.parts.size() < 2) {
    const auto* const first = static_cast<const std::byte*>(records.first);
    for (std::size_t i = 0; i < records.count; ++i) append_csv(out, type, first + i * records.stride, options);
    return;
  }
  PlainRows rows;
  for (const ValuePart& field : type.parts) rows.add(field, std::string(&field == type.parts.data() ? 0 : 1, options.delimiter));
  rows.append(out, records, {options.delimiter, 0}, "\n",
              [&](std::string& to, const ValueType& its_type, const void* value) { append_field(to, its_type, value, options); });
}

}  // namespace weir
