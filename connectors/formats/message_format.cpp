#include <weir/connectors/message_format.hpp>

#include <algorithm>
#include <utility>

#include <weir/connectors/field_names.hpp>
#include <weir/connectors/json_document.hpp>
#include <weir/connectors/timed_line.hpp>
#include <weir/connectors/value_texts.hpp>
#include <weir/encoding/text_scan.hpp>

namespace weir {
namespace {

class TextParser final : public RowParser {
 public:
  std::optional<FormatError> parse(const Row& row, const ValueType& type, void* records) override {
    type.add(records, [&](void* text) {
      type.element->set_text(text, row.text);
      return true;
    });
    return std::nullopt;
  }
};

Row checked(Row row) {
  row.not_utf8 = !is_utf8(row.text);
  return row;
}

/// A parser of files counts the lines within a row on from the row's own. Here that would name another message.
template <class Parser>
class NumberedParser final : public RowParser {
 public:
  template <class Options>
  NumberedParser(std::string place, const ValueType& value, const Options& options, const Notation& notation)
      : place_(std::move(place)), parser_(place_, value, options, notation) {}

  std::optional<FormatError> parse(const Row& row, const ValueType& type, void* records) override {
    auto error = parser_.checks_utf8() ? parser_.parse(row, type, records) : parser_.parse(checked(row), type, records);
    if (error) error->message.resize(error->message.size() - std::exchange(error->file_advice, {}).size());
    const std::uint64_t number = row.begin.line;
    if (error && error->line != number) {
      error->set_place(place_ + ":" + std::to_string(number) + ", line " + std::to_string(error->line - number + 1) + ":" +
                       std::to_string(error->column));
      error->line = number;
    }
    return error;
  }
  ParsedRows parse_fast_lines(std::string_view text, std::size_t most, const ValueType& type, void* records) {
    return parser_.parse_usual_rows(text, most, type, records);
  }
  FormatWarning pop_warning() override { return parser_.next_warning(); }
  RowContent content() const override { return parser_.content(); }

 private:
  std::string place_;
  Parser parser_;
};

/// JSON as Kafka Connect and the serializers of a schema registry write it.
class JsonMessageParser final : public RowParser {
 public:
  JsonMessageParser(std::string place, const ValueType& value, const JsonOptions& options, const Notation& notation)
      : place_(std::move(place)), value_(notated(value, notation)), parser_(place_, value, options, notation) {}

  std::optional<FormatError> parse(const Row& row, const ValueType& type, void* records) override {
    if (!row.text.starts_with('\0')) return parse_json(row, type, records);
    if (row.text.size() <= kHeadBytes || (row.text[kHeadBytes] != '{' && row.text[kHeadBytes] != '[')) {
      return format_error(
          place_, row, 0,
          "the message is not JSON in UTF-8; it begins with a zero byte, as Avro from a schema registry does, which needs a "
          ".codec: " +
              quoted_excerpt(row.text));
    }
    // Spaces take the place of the schema's id, so that errors name the right byte.
    unframed_.assign(kHeadBytes, ' ').append(row.text.substr(kHeadBytes));
    return parse_json({.text = unframed_, .begin = row.begin}, type, records);
  }
  /// Each line is a message.
  ParsedRows parse_usual_rows(std::string_view text, std::size_t most, const ValueType& type, void* records) override {
    return looked_ ? parser_.parse_fast_lines(text, most, type, records) : ParsedRows{};
  }
  FormatWarning pop_warning() override { return warning_ ? std::exchange(warning_, {}) : parser_.next_warning(); }
  RowContent content() const override { return parser_.content(); }

 private:
  static constexpr std::size_t kHeadBytes = 5;  // a zero and the id of a schema

  std::optional<FormatError> parse_json(const Row& row, const ValueType& type, void* records) {
    auto error = parser_.parse(row, type, records);
    if (!error && !std::exchange(looked_, true)) look_for_fields(row);
    return error;
  }

  /// A record whose fields are all optional is read from any object. The first message shows whether it is the wrong one.
  void look_for_fields(const Row& row) {
    const auto is_optional = [](const ValuePart& part) { return part.type->is_nullable(); };
    if (value_->kind != Kind::Record || value_->parts.empty() || !std::ranges::all_of(value_->parts, is_optional)) return;
    JsonDocument json;
    if (json.parse(row.text) || json.node(0).kind != JsonKind::Object || json.node(0).next == 1) return;
    bool wrapped = false;
    for (std::uint32_t member = 1; member < json.node(0).next; member = json.node(member + 1).next) {
      const std::string_view name = json.text(member);
      if (field_for(name, value_->parts)) return;
      wrapped = wrapped || name == "payload";
    }
    warning_.place = place_ + ":" + std::to_string(row.begin.line);
    warning_.reason =
        "the message has none of the record's fields, such as " + quoted_excerpt(value_->parts.front().name) + ", so the record is empty";
    if (wrapped)
      warning_.reason +=
          "; Kafka Connect has wrapped it: set value.converter.schemas.enable=false, or read a record with a field 'payload'";
  }

  std::string place_;
  std::shared_ptr<const ValueType> value_;  // with nobody else
  NumberedParser<JsonRowParser> parser_;
  std::string unframed_;
  bool looked_ = false;
  FormatWarning warning_;
};

bool fits_csv(const ValueType& value) {
  return value.kind == Kind::Record && std::ranges::all_of(value.parts, [](const ValuePart& part) { return is_plain(*part.type); });
}

CsvOptions csv_options(const MessageFormat& format) {
  const CsvOptions options{.delimiter = format.delimiter, .header = CsvHeader::None, .times = format.times, .time_unit = format.time_unit};
  return with_notation(options, format.notation);
}

}  // namespace

std::unique_ptr<RowParser> make_message_parser(std::string place, const ValueType& value, const MessageFormat& format) {
  switch (format.format) {
    case RowFormat::Json:
      return std::make_unique<JsonMessageParser>(std::move(place), value, JsonOptions{.time_unit = format.time_unit}, format.notation);
    case RowFormat::Csv:
      if (!fits_csv(value))
        throw PermanentFailure("records of " + place + " cannot be read from CSV, which has columns for plain fields only; read json");
      return std::make_unique<NumberedParser<CsvRowParser>>(std::move(place), value, csv_options(format), format.notation);
    case RowFormat::Text: break;
  }
  if (is_timed_line(value)) return make_timed_line_parser(std::move(place), value, format.notation);
  if (value.kind != Kind::Text) throw PermanentFailure("records of " + place + " are not text; read json or csv");
  return std::make_unique<TextParser>();
}

ValueType slot_of(const ValueType& value) {
  ValueType slot;
  slot.kind = Kind::Optional;
  slot.element = &value;
  slot.elements.add = [](const ValueType&, void* container, void* context, ValueType::Fill fill) { return fill(context, container); };
  return slot;
}

MessageEncoder::MessageEncoder(const ValueType& value, const MessageFormat& format)
    : type_(notated(value, format.notation)), format_(format.format), csv_(csv_options(format)) {
  if (format_ == RowFormat::Csv && !fits_csv(value))
    throw PermanentFailure("the records cannot be written as csv: CSV has columns for plain fields only; write json");
  if (format_ == RowFormat::Text && value.kind != Kind::Text)
    throw PermanentFailure("the records cannot be written as text: they are not text; write json or csv");
}

void MessageEncoder::append(std::string& out, const void* value) const {
  switch (format_) {
    case RowFormat::Json: append_json(out, *type_, value, csv_.times); break;
    case RowFormat::Text: out += type_->text(value); break;
    case RowFormat::Csv: append_csv(out, *type_, value, csv_); out.pop_back();  // the line end
  }
}

std::string MessageEncoder::header() const {
  CsvOptions with_header = csv_;
  with_header.header = CsvHeader::Present;
  return format_ == RowFormat::Csv ? csv_header(*type_, with_header) : "";
}

bool is_plain(const ValueType& type) {
  if (type.kind == Kind::Optional) return is_plain(*type.element);
  return type.kind != Kind::Record && type.kind != Kind::Tuple && type.kind != Kind::List && type.kind != Kind::Map;
}

const ValuePart& field_named(const ValueType& record, std::string_view name) {
  std::string names;
  for (const ValuePart& part : record.parts) {
    if (part.name == name) return part;
    names.append(names.empty() ? "; they have " : ", ").append(part.name);
  }
  throw PermanentFailure("the records have no field " + quoted_excerpt(name) + (record.kind == Kind::Record ? names : ""));
}

void append_bare(std::string& out, const ValueType& type, const void* value, TimeStyle times) {
  if (type.kind == Kind::Optional) type.each(value, [&](const void* present) { append_bare(out, *type.element, present, times); });
  else if (type.kind == Kind::Text) out += type.text(value);
  else if (is_spelled(type)) append_spelled(out, type, value, times);
  else if (type.kind == Kind::Time) append_time(out, *static_cast<const EventTime*>(value), times);
  else append_json(out, type, value, times);
}

}  // namespace weir
