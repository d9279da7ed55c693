#include <weir/mysql/field_text.hpp>

#include <algorithm>
#include <map>

#include <weir/connectors/connector_terms.hpp>
#include <weir/connectors/message_format.hpp>
#include <weir/connectors/number_kinds.hpp>
#include <weir/connectors/number_text.hpp>
#include <weir/encoding/utf8.hpp>
#include <weir/record/logical_value.hpp>

namespace weir::mysql {
namespace {

// NOLINTNEXTLINE(bugprone-return-const-ref-from-parameter): types outlive their values
const ValueType& without_optional(const ValueType& type) { return type.kind == Kind::Optional ? without_optional(*type.element) : type; }
bool is_byte_list(const ValueType& type) { return type.kind == Kind::List && type.element->kind == Kind::UInt8; }

Timestamp shifted_by_zone(Timestamp time, const std::function<std::int64_t(std::int64_t)>& convert) {
  return convert ? time + Duration(convert(time.event_time().ms) - time.event_time().ms) : time;
}

template <class T>
bool store_parsed(const std::optional<T>& parsed, void* value) {
  if (parsed) store(value, *parsed);
  return parsed.has_value();
}

/// A DECIMAL column returns 3 as 3.00.
template <class Number>
std::optional<Number> exact_number_in(std::string_view text) {
  const std::optional<Number> number = take_number<Number>(text);
  return text.empty() || (text.front() == '.' && text.find_first_not_of('0', 1) == std::string_view::npos) ? number : std::nullopt;
}

/// Milliseconds, or a TIME such as -838:59:59.5.
std::optional<std::int64_t> milliseconds_in(std::string_view text) {
  if (text.find(':') == std::string_view::npos) return exact_number_in<std::int64_t>(text);
  const bool negative = text.starts_with('-');
  text.remove_prefix(negative ? 1 : 0);
  const auto hours = take_number<std::uint32_t>(text);
  const auto rest = parse_time_of_day("00" + std::string(text));
  if (!hours || !rest) return std::nullopt;
  return (negative ? -1 : 1) * (std::int64_t{*hours} * 3'600'000 + rest->nanos / 1'000'000);
}

bool parse_plain_field(std::string_view text, const ValueType& type, void* value) {
  if (parse_symbol(text, type, value)) return true;
  if (is_integer(type.kind) || is_real(type.kind))
    return visit_number(type.kind, [&]<class Number>(Number) { return store_parsed(exact_number_in<Number>(text), value); });
  if (type.kind == Kind::Duration) return store_parsed(milliseconds_in(text), value);
  if (type.kind == Kind::TimeOfDay) return !text.starts_with("24") && store_parsed(parse_time_of_day(text), value);
  if (type.kind == Kind::Bool) {
    const auto number = number_from<double>(text);
    store(value, number ? *number != 0 : text == "true");
    return number || text == "true" || text == "false";
  }
  const std::optional<Timestamp> time = parse_timestamp(text);
  if (!time) return false;
  if (type.kind == Kind::Timestamp) store(value, *time);
  else if (type.kind == Kind::Time) store(value, time->event_time());
  else store(value, time->date());
  return type.kind != Kind::Date || time->time_of_day() == TimeOfDay();
}

class FieldParser {
 public:
  FieldParser(const ValueType& record, Rounding decimals) : record_(record), decimals_(decimals) {}

  std::optional<std::string> parse(const relational::Tuple& tuple, void* record) {
    for (std::size_t i = 0; i < record_.parts.size(); ++i) {
      const ValuePart& part = record_.parts[i];
      std::optional<std::string> wrong;
      if (tuple.at(i)) wrong = read(*tuple[i], *part.type, part.of(record));
      else if (part.type->is_nullable()) part.type->clear(part.of(record));
      else wrong.emplace("is NULL; ").append(term::kNullableColumn.text());
      if (wrong) return "column '" + std::string(part.name) + "' " + *wrong;
    }
    return std::nullopt;
  }

 private:
  std::optional<std::string> read(std::string_view text, const ValueType& type, void* value) {
    const auto misfit = [&](std::string_view name) {
      return "does not fit its field (" + std::string(name) + "): " + quoted_excerpt(text);
    };
    std::optional<std::string> wrong;
    if (type.kind == Kind::Optional) {
      if (text == "null" && type.is_nullable() && !is_plain(type) && !is_byte_list(*type.element)) type.clear(value);  // in JSON
      else type.add(value, [&](void* present) { return !(wrong = read(text, *type.element, present)); });
    } else if (type.kind == Kind::Text) {
      if (!is_utf8(text)) return "is not UTF-8; read it as bytes: " + quoted_excerpt(text);
      type.set_text(value, text);
    } else if (is_byte_list(type)) {
      type.clear(value);
      for (const char byte : text) type.add(value, [&](void* element) { return store(element, byte), true; });
    } else if (is_decimal(type.kind)) {
      const Result<Int128> units = parse_decimal(text, type.digits, decimals_);
      if (!units) return misfit(to_text(type.digits)) + " " + units.error().message;
      store_decimal(type, value, *units);
    } else if (!is_plain(type)) {
      std::unique_ptr<RowParser>& json = json_[&type];
      if (!json) json = make_message_parser("json", type, {});
      if (const auto error = json->parse(message_row(text, 1), slot_of(type), value)) return "does not fit its field: " + error->message;
    } else if (!parse_plain_field(text, type, value)) {
      return misfit(name_of(type.kind)) +
             (text.starts_with("0000-00-00") ? "; to read zero dates as NULL, " + term::kZeroDates.text() : "");
    }
    return wrong;
  }

  const ValueType& record_;
  Rounding decimals_;
  std::map<const ValueType*, std::unique_ptr<RowParser>> json_;
};

}  // namespace

FieldForm ValueRules::form_of(const ValuePart& field) const {
  const ValueType& type = without_optional(*field.type);
  if (!type.symbols.empty()) return FieldForm::Symbol;
  if (is_integer(type.kind) || is_real(type.kind) || is_decimal(type.kind) || type.kind == Kind::Bool) return FieldForm::Number;
  if (type.kind == Kind::Time || type.kind == Kind::Timestamp)
    return std::ranges::count(local_fields, field.name) > 0 ? FieldForm::LocalTime : FieldForm::Instant;
  return type.kind == Kind::Duration ? FieldForm::Duration : is_byte_list(type) ? FieldForm::Bytes : FieldForm::Text;
}

Timestamp ValueRules::local_of(Timestamp instant) const { return shifted_by_zone(instant, to_local); }
Timestamp ValueRules::instant_of(Timestamp local) const { return shifted_by_zone(local, to_instant); }

void append_datetime(std::string& out, Timestamp time) {
  const std::size_t begin = out.size();
  append_text(out, time);
  if (const std::size_t middle = out.find('T', begin); middle != std::string::npos) out[middle] = ' ';
  if (out.ends_with('Z')) out.pop_back();
}

bool append_field_text(std::string& out, const ValueType& type, const void* value) {
  if (type.kind == Kind::Optional) {
    const void* present = present_in(type, value);
    return present != nullptr && append_field_text(out, *type.element, present);
  }
  if (is_integer(type.kind) || is_real(type.kind) || type.kind == Kind::Duration) {
    visit_number(type.kind, [&]<class Number>(Number) { weir::detail::append_number(out, load<Number>(value)); });
    if (const auto symbol = symbol_of(type, value)) out.append(":").append(*symbol);
    return true;
  }
  if (type.kind == Kind::Text) out += type.text(value);
  else if (type.kind == Kind::Bool) out += load<bool>(value) ? '1' : '0';
  else if (type.kind == Kind::Time) append_datetime(out, *static_cast<const EventTime*>(value));
  else if (type.kind == Kind::Timestamp) append_datetime(out, *static_cast<const Timestamp*>(value));
  else if (is_logical(type.kind)) append_logical(out, type, value);
  else if (is_byte_list(type)) type.each(value, [&](const void* byte) { out += load<char>(byte); });
  else append_bare(out, type, value);
  return true;
}

std::optional<std::string> field_text(const ValueType& type, const void* value) {
  std::string text;
  return append_field_text(text, type, value) ? std::optional(std::move(text)) : std::nullopt;
}

relational::ParseTuple tuple_parser(const ValueType& record, const ValueRules& rules) {
  return std::bind_front(&FieldParser::parse, std::make_shared<FieldParser>(record, rules.decimals));
}

}  // namespace weir::mysql
