#include <algorithm>

#include <weir/base/text.hpp>
#include <weir/connectors/csv_cells.hpp>
#include <weir/connectors/csv_columns.hpp>
#include <weir/connectors/csv_format.hpp>
#include <weir/connectors/csv_formulas.hpp>
#include <weir/connectors/csv_numbers.hpp>
#include <weir/connectors/json_document.hpp>
#include <weir/connectors/json_usual.hpp>
#include <weir/connectors/number_text.hpp>
#include <weir/connectors/text_encoding.hpp>
#include <weir/connectors/value_texts.hpp>
#include <weir/encoding/text_scan.hpp>
#include <weir/record/short_strings.hpp>

namespace weir {
namespace {

bool is_number(std::string_view text) { return number_from<double>(text).has_value(); }

/// What the text of a field of this kind should have been.
std::string_view expectation(Kind kind, std::string_view text) {
  switch (kind) {
    case Kind::Bool: return "true, false, 1 or 0";
    case Kind::Text:  // of which only a JsonText can be wrong
      return "JSON";
    case Kind::Time: return "a time like 2001-01-01T00:47:00Z or milliseconds since 1970";
    case Kind::Duration: return "a duration like 10s or 5min, or milliseconds";
    default: break;
  }
  return is_integer(kind) && is_number(text) ? "an integer" : "a number";
}

std::string counted(std::size_t count, std::string_view noun) {
  return std::to_string(count) + " " + std::string(noun) + (count == 1 ? "" : "s");
}

std::string with_point(std::string_view text) {
  std::string number(text);
  std::replace(number.begin(), number.end(), ',', '.');
  return number;
}

/// Whether a row of several lines would be as many rows of `width` columns if quotes stood for themselves.
bool holds_rows(std::string_view text, char delimiter, std::size_t width) {
  while (true) {
    const std::size_t end = text.find('\n');
    const std::string_view line = text.substr(0, end);
    if (static_cast<std::size_t>(std::count(line.begin(), line.end(), delimiter)) + 1 != width) return false;
    if (end == std::string_view::npos) return true;
    text.remove_prefix(end + 1);
  }
}

bool is_fast_path_field(const ValuePart& field) { return !is_spelled(present(field)) && !present(field).is_json; }

/// Reading a time may change how later ones are read, or give a warning.
bool has_times(const ValuePart& field) { return present(field).kind == Kind::Time || is_spelled(present(field)); }

/// The cells of a file's rows, and in which order its columns are read.
struct BoundCells final : CsvCells {
  BoundCells(const CsvSyntax& syntax, const std::vector<const ValuePart*>& columns, InnerLines inner)
      : CsvCells(syntax, columns.size(), chosen_instruction_set(), inner) {
    for (std::size_t index = 0; index < columns.size(); ++index) {
      if (columns[index] != nullptr) (has_times(*columns[index]) ? by_row : by_column).push_back(index);
    }
  }

  std::vector<std::size_t> by_column;
  std::vector<std::size_t> by_row;  // those with times, in the order of the file
};

}  // namespace

CsvRowParser::CsvRowParser(std::string file, const ValueType& record, const CsvOptions& options, const Notation& notation)
    : file_(std::move(file)),
      record_(notated(record, notation)),
      options_(with_notation(options, notation)),
      may_change_delimiter_(options_.delimiter == ',' && !notation.delimiter),
      is_plain_(options_.decimal_point == '.' && options_.formulas == CsvFormulas::Keep),
      has_fast_path_(is_plain_ && std::ranges::all_of(record_->parts, is_fast_path_field)),
      least_width_(record.parts.size()),
      times_(options.time_unit) {
  if (expects_header()) return;
  for (const ValuePart& field : record_->parts) columns_.push_back(&field);
}

FormatWarning CsvRowParser::pop_warning() {
  if (warnings_.empty()) return times_.next_warning(file_);
  FormatWarning warning = std::move(warnings_.front());
  warnings_.erase(warnings_.begin());
  return warning;
}

std::optional<FormatError> CsvRowParser::parse(const Row& row, const ValueType& type, void* records) {
  if (row.cut) return cut_row(row);
  if (type.add(records, [&](void* record) { return read(row, record); })) return std::nullopt;
  if (times_.doubt()) {
    warnings_.push_back(error_->as_warning(FormatWarning::kTimeUnit));
    times_.settle();
    return parse(row, type, records);
  }
  error_->empty = row.text.find_first_not_of(std::string{options_.delimiter, ' ', '\t'}) == std::string_view::npos;
  return std::exchange(error_, std::nullopt);
}

[[gnu::noinline]] bool CsvRowParser::read_cell(CsvField cell, const ValueType& type, void* value) {
  return read(cell, {.text = {cell.text.data(), cell.text.size() + kTextRoom}}, type, value) == Fault::None;
}

template <class Masks>
std::size_t CsvRowParser::read_column(std::size_t index, std::byte* records, std::size_t stride, std::size_t rows) {
  const CsvCells::Column cells = cells_->column(index);
  const ValueType& whole = *columns_[index]->type;
  const ValueType& type = present(*columns_[index]);
  const auto extend = whole.kind == Kind::Optional ? whole.elements.extend : nullptr;
  const auto each = [&, first = records + columns_[index]->offset](auto read_quickly, auto read_general) {
    const auto carefully = [&](std::size_t row) {
      const CsvField cell = cells[row];
      void* const value = first + row * stride;
      const bool is_read =
          extend == nullptr ? read_general(cell.text, value) : !cell.text.empty() && read_general(cell.text, extend(value, 1));
      return is_read || read_cell(cell, whole, value);
    };
    const auto quickly = [=](std::string_view text, std::size_t row) { return read_quickly(text, first + row * stride); };
    return extend == nullptr ? cells.read(rows, quickly, carefully) : CsvCells::Column::read(rows, carefully);
  };
  const auto whole_cell = [](auto read) {
    return [read](std::string_view text, void* value) {
      const char* const at = text.data();
      return read(at, value) == at + text.size();
    };
  };
  const auto integers = [&]<class Integer>(Integer) {
    return each(whole_cell([](const char* at, void* value) { return usual_json::read_count<Integer, Masks>(at, value); }),
                whole_cell([](const char* at, void* value) { return usual_json::read_integer<Integer, Masks>(at, value); }));
  };
  const auto texts = [&]<class T>(std::type_identity<T>, auto short_bytes) {
    const auto assign = [](std::string_view text, void* value) {
      assign_padded(*static_cast<T*>(value), text);
      return true;
    };
    const auto assign_short = [=](std::string_view text, void* value) {  // without a branch on the length
      return assign(std::string_view(text.begin(), text.begin() + std::min<std::size_t>(text.size(), short_bytes)), value) &&
             text.size() <= short_bytes;
    };
    return each(assign_short, assign);
  };
  switch (is_fast_path_field(*columns_[index]) && is_plain_ && (&whole == &type || extend != nullptr) ? type.kind : Kind::Record) {
    case Kind::Int32: return integers(std::int32_t{});
    case Kind::Int64: return integers(std::int64_t{});
    case Kind::Float64:
      return each(
          whole_cell([](const char* at, void* value) { return usual_json::read_short_real<Masks>(at, *static_cast<double*>(value)); }),
          whole_cell([](const char* at, void* value) { return usual_json::read_long_real(at, *static_cast<double*>(value)); }));
    case Kind::Text:
      return type.is_string ? texts(std::type_identity<std::string>(), std::integral_constant<std::size_t, kShortStringBytes>())
                            : texts(std::type_identity<Text>(), std::integral_constant<std::size_t, Text::kInside>());
    default: return each([](std::string_view, void*) { return false; }, [](std::string_view, void*) { return false; });
  }
}

std::size_t CsvRowParser::read_columns(std::byte* records, std::size_t stride, std::size_t rows) {
  const auto& bound = static_cast<const BoundCells&>(*cells_);
  for (const std::size_t index : bound.by_column)
    rows = with_masks(bound.instruction_set(), [=, this]<class Masks>(Masks) { return read_column<Masks>(index, records, stride, rows); });
  for (std::size_t row = 0; row < rows && !bound.by_row.empty(); ++row) {
    for (const std::size_t index : bound.by_row) {
      if (!read_cell(cells_->column(index)[row], *columns_[index]->type, columns_[index]->of(records + row * stride))) return row;
    }
  }
  return rows;
}

ParsedRows CsvRowParser::parse_usual_rows(std::string_view text, std::size_t most, const ValueType& type, void* records) {
  if (blanks_ == CsvBlanks::Skip || type.elements.shorten == nullptr) return {};
  if (!cells_) {
    const CsvSyntax syntax{options_.delimiter, options_.quotes == CsvQuotes::Enclose ? std::optional('"') : std::nullopt};
    const auto inner = options_.delimiter == '\t' ? CsvCells::InnerLines::Leave : CsvCells::InnerLines::Take;  // see holds_rows()
    cells_ = std::make_shared<BoundCells>(syntax, columns_, inner);
  }
  return cells_->for_blocks(text.substr(0, options_.max_row_bytes), most, [&](std::size_t rows) {
    const std::size_t right = read_columns(static_cast<std::byte*>(type.elements.extend(records, rows)), type.elements.stride, rows);
    type.elements.shorten(records, rows - right);
    return right;
  });
}

bool CsvRowParser::read(const Row& row, void* record) {
  CsvFields walk = fields_of(row, scratch_);
  auto column = columns_.begin();
  while (const auto field = walk.next()) {
    if (column == columns_.end()) [[unlikely]] {
      if (field->text.empty() && !field->quoted) continue;
      return refuse(wrong_width(row));
    }
    if (field->quoted && options_.delimiter == '\t' && field->text.find('\n') != std::string_view::npos &&
        holds_rows(row.text, '\t', columns_.size())) [[unlikely]] {
      return refuse(plain_quote(row, *field));
    }
    const ValuePart* const part = *column++;
    if (part == nullptr) continue;
    const bool no_text = row.not_utf8 && !is_utf8(field->text);
    const Fault fault = no_text ? Fault::NotUtf8 : read(*field, row, *part->type, part->of(record));
    if (fault != Fault::None) [[unlikely]]
      return refuse(bad_field(row, *field, *part, fault));
  }
  if (walk.fault() != CsvRowFault::None) [[unlikely]]
    return refuse(bad_row(row, walk));
  if (columns_.begin() + static_cast<std::ptrdiff_t>(least_width_) > column) [[unlikely]]
    return refuse(wrong_width(row));
  return true;
}

bool CsvRowParser::refuse(FormatError error) {
  error_ = std::move(error);
  return false;
}

CsvRowParser::Fault CsvRowParser::read(const CsvField& field, const Row& row, const ValueType& type, void* value) {
  // A number is read fastest where more may be looked at than its digits.
  const std::string_view around = field.quoted ? field.text : row.text;
  const char* const row_end = around.data() + around.size();
  if (type.kind != Kind::Optional) return read_plain(field.text, row_end, type, value);
  if (!type.is_required && field.text.empty() && !(type.element->kind == Kind::Text && field.quoted)) {
    type.clear(value);
    return Fault::None;
  }
  Fault fault = Fault::None;
  type.add(value, [&](void* inner) {
    fault = read_plain(field.text, row_end, *type.element, inner);
    return fault == Fault::None;
  });
  return fault;
}

CsvRowParser::Fault CsvRowParser::read_plain(std::string_view text, const char* row_end, const ValueType& type, void* value) {
  if (has_fast_path_) [[likely]]
    return read_forms(text, row_end, type, value);
  return read_unusual(text, row_end, type, value);
}

CsvRowParser::Fault CsvRowParser::read_unusual(std::string_view text, const char* row_end, const ValueType& type, void* value) {
  std::string rewritten;
  if (options_.decimal_point != '.' && (is_real(type.kind) || is_integer(type.kind) || is_decimal(type.kind))) {
    if (text.find('.') != std::string_view::npos) return Fault::Malformed;  // between thousands
    text = rewritten = with_point(text);
    row_end = text.data() + text.size();
  }
  if (type.kind == Kind::Text && options_.formulas == CsvFormulas::Escape && text.starts_with('\'') && is_formula(text))
    text.remove_prefix(1);
  if (!is_spelled(type) && !type.is_json) return read_forms(text, row_end, type, value);
  if (text.empty()) return Fault::Empty;
  if (type.is_json) {
    if (JsonDocument().parse_leniently(text)) return Fault::Malformed;
    type.set_text(value, compact_json(text));
    return Fault::None;
  }
  auto misreading = read_spelled(text, type, value, times_);
  if (!misreading) return Fault::None;
  complaint_ = std::move(misreading->complaint);
  advice_ = std::move(misreading->advice);
  return Fault::Misread;
}

CsvRowParser::Fault CsvRowParser::read_forms(std::string_view text, const char* row_end, const ValueType& type, void* value) {
  const Fault fault = read_exactly(text, row_end, type, value);
  if (fault == Fault::None) [[likely]]
    return fault;
  const std::string normalized = as_usual(text, type.kind);
  const Fault second_fault = read_exactly(normalized, normalized.data() + normalized.size(), type, value);
  return second_fault == Fault::None || second_fault == Fault::OtherUnit ? second_fault : fault;
}

CsvRowParser::Fault CsvRowParser::read_exactly(std::string_view text, const char* row_end, const ValueType& type, void* value) {
  NumberFault number_fault = NumberFault::None;
  const auto read = [&] {
    switch (type.kind) {
      case Kind::Text: type.set_text(value, text); return true;
      case Kind::Bool: {
        const bool yes = text == "1" || text == "true";
        store(value, yes);
        return yes || text == "0" || text == "false";
      }
      case Kind::Time: {
        const auto time = times_.read(text);
        if (time) store(value, *time);
        return time.has_value();
      }
      case Kind::Duration: {
        const auto duration = read_duration(text);
        if (duration) store(value, *duration);
        return duration.has_value();
      }
      default: number_fault = read_csv_number(text, row_end, type.kind, value); return number_fault == NumberFault::None;
    }
  };
  if (read()) return Fault::None;
  if (type.kind == Kind::Time && times_.doubt()) return Fault::OtherUnit;
  return text.empty() ? Fault::Empty : number_fault == NumberFault::OutOfRange ? Fault::OutOfRange : Fault::Malformed;
}

std::optional<FormatError> CsvRowParser::bind(const Row& header) {
  if (header.cut) return cut_row(header);
  cells_.reset();
  std::string scratch;
  std::vector<std::string> names;
  blanks_ = is_padded(header.text, options_.delimiter) ? CsvBlanks::Skip : CsvBlanks::Keep;
  CsvFields walk = fields_of(header, scratch);
  while (const auto name = walk.next()) {
    const std::size_t at = name->quoted ? std::string_view::npos : name->text.find('\r');
    if (at != std::string_view::npos)
      return format_error(file_, header, name->begin + at, "lines end in CR alone here; write the file with LF or CRLF");
    const bool is_escaped = options_.formulas == CsvFormulas::Escape && name->text.starts_with('\'') && is_formula(name->text);
    names.emplace_back(name->text.substr(is_escaped ? 1 : 0));
  }
  if (walk.fault() != CsvRowFault::None) {
    FormatError error = bad_row(header, walk);
    error.message += delimiter_advice(header.text, options_.delimiter, record_->parts.front().name);
    return error;
  }
  return bind_names(header, names);
}

std::optional<char> CsvRowParser::bind_by_other_delimiter(const Row& header) {
  if (!may_change_delimiter_) return std::nullopt;
  for (const char delimiter : kUsualDelimiters) {
    options_.delimiter = delimiter;
    if (delimiter != ',' && !bind(header)) return delimiter;
  }
  return std::nullopt;  // with the comma, which is the last of them
}

std::optional<FormatError> CsvRowParser::bind_names(const Row& header, const std::vector<std::string>& names) {
  Result<CsvColumns> columns = match_columns(*record_, {header.text, options_.delimiter, names});
  if (!columns) return format_error(file_, header, 0, columns.error().message);
  columns_ = std::move(columns->fields);
  least_width_ = names.size();
  while (least_width_ > 0 && names[least_width_ - 1].empty()) --least_width_;
  warnings_.clear();
  for (const std::string& warning : columns->warnings) warnings_.push_back(format_error(file_, header, 0, warning).as_warning());
  return std::nullopt;
}

FormatError CsvRowParser::cut_row(const Row& row) const {
  FormatError error = row_too_long(file_, row);
  error.message += " or close an open quote";
  error.swallows_lines = true;
  return error;
}

FormatError CsvRowParser::bad_field(const Row& row, const CsvField& field, const ValuePart& part, Fault fault) const {
  const Kind kind = present(part).kind;
  std::string text;
  switch (fault) {
    case Fault::Empty: text = "no value for " + field_text(part) + "; declare it std::optional to allow that"; break;
    case Fault::OutOfRange: text = quoted_excerpt(field.text) + " is out of range for " + field_text(part); break;
    case Fault::NotUtf8: text = "cannot read " + field_text(part) + encoding_advice(field.text); break;
    case Fault::OtherUnit:
      text = quoted_excerpt(field.text) + " is read as milliseconds since 1970 for " + field_text(part) + times_.advice();
      break;
    case Fault::Misread: text = quoted_excerpt(field.text) + " " + complaint_ + " for " + field_text(part) + advice_; break;
    default:
      text = quoted_excerpt(field.text) + " is not " + std::string(expectation(kind, field.text)) + " for " + field_text(part);
      if (kind == Kind::Time) text += time_advice(without_blanks(field.text));
  }
  if ((is_real(kind) || is_decimal(kind)) && options_.decimal_point == '.' && !is_number(field.text) && is_number(with_point(field.text)))
    text += "; set .decimal_point = ',' if that is a decimal comma";
  FormatError error = format_error(file_, row, field.begin, text);
  if (fault == Fault::NotUtf8) error.file_advice = encoding_remedy(field.text);
  return error;
}

FormatError CsvRowParser::bad_row(const Row& row, const CsvFields& walk) const {
  FormatError error =
      format_error(file_, row, walk.fault_at(),
                   walk.fault() == CsvRowFault::OpenQuote ? "the quote that opens here is never closed"
                                                          : "text after a closing quote; a quote inside a quoted field is written twice");
  error.swallows_lines = true;
  return error;
}

FormatError CsvRowParser::plain_quote(const Row& row, const CsvField& field) const {
  FormatError error =
      format_error(file_, row, field.begin,
                   "the quote that opens here encloses whole rows; if quotes are ordinary characters, set .quotes = CsvQuotes::Plain");
  error.swallows_lines = true;
  return error;
}

FormatError CsvRowParser::wrong_width(const Row& row) const {
  std::string scratch;
  CsvFields walk = fields_of(row, scratch);
  std::size_t width = 0;
  while (walk.next()) ++width;
  if (walk.fault() != CsvRowFault::None) return bad_row(row, walk);
  const std::string expected =
      expects_header() ? "the header has " + std::to_string(columns_.size()) : "the record has " + counted(columns_.size(), "field");
  return format_error(file_, row, 0, "row has " + counted(width, "column") + ", " + expected);
}

}  // namespace weir
