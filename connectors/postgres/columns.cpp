#include <weir/postgres/columns.hpp>

#include <algorithm>
#include <cmath>

#include <weir/base/text.hpp>
#include <weir/connectors/connector_terms.hpp>
#include <weir/connectors/number_kinds.hpp>
#include <weir/connectors/number_text.hpp>
#include <weir/connectors/tuple.hpp>
#include <weir/encoding/text_scan.hpp>
#include <weir/postgres/value_text.hpp>
#include <weir/record/logical_value.hpp>

namespace weir::postgres {
namespace {

std::string storable(std::string_view text) {
  if (text.find('\0') == std::string_view::npos && is_utf8(text)) return std::string(text);
  std::string out;
  while (!text.empty()) {
    const Utf8Prefix next = utf8_prefix(text);
    const bool good = next.is_character && text.front() != '\0';
    out += good ? text.substr(0, next.size) : "\uFFFD";
    text.remove_prefix(good ? next.size : 1);
  }
  return out;
}

template <class Number>
bool read_number(std::string_view text, void* value) {
  const std::optional<Number> number = take_number<Number>(text);
  store(value, number.value_or(0));
  // A numeric column writes 3 as 3.00.
  return number && (text.empty() || (text.front() == '.' && text.find_first_not_of('0', 1) == std::string_view::npos));
}

template <class T>
bool store_if_read(const std::optional<T>& read, void* value) {
  if (read) *static_cast<T*>(value) = *read;
  return read.has_value();
}

std::optional<EventTime> event_time_in(std::string_view text) {
  if (text == "infinity") return EventTime::max();
  if (text == "-infinity") return EventTime::min();
  return parse_event_time(text);
}

bool read_bytes(std::string_view text, const ValueType& list, void* value) {
  const std::optional<std::string> bytes = bytes_in(text);
  if (!bytes || (list.element->kind != Kind::UInt8 && list.element->kind != Kind::Int8)) return false;
  list.clear(value);
  for (const char byte : *bytes) list.add(value, [&](void* element) { return store(element, byte), true; });
  return true;
}

bool holds_reals(const ValueType& type) {
  if (type.kind == Kind::Optional || type.kind == Kind::List) return holds_reals(*type.element);
  return is_real(type.kind);
}

/// As JSON, which would have null for the numbers that are not finite.
void append_reals(std::string& out, const ValueType& type, const void* value) {
  const std::size_t before = out.size();
  if (type.kind == Kind::Optional) {
    type.each(value, [&](const void* present) { append_reals(out, *type.element, present); });
    if (out.size() == before) out += "null";
  } else if (type.kind == Kind::List) {
    type.each(value, [&](const void* element) { append_reals(out += out.size() == before ? '[' : ',', *type.element, element); });
    out += out.size() == before ? "[]" : "]";
  } else if (const double number = type.kind == Kind::Float32 ? load<float>(value) : load<double>(value); std::isfinite(number)) {
    append_bare(out, type, value);
  } else {
    out += std::isnan(number) ? "NaN" : number > 0 ? "Infinity" : "-Infinity";
  }
}

bool read_plain(std::string_view text, const ValueType& type, void* value) {
  if (parse_symbol(text, type, value)) return true;
  if (is_integer(type.kind) || is_real(type.kind))
    return visit_number(type.kind, [&]<class Number>(Number) { return read_number<Number>(text, value); });
  switch (type.kind) {
    case Kind::Bool: store(value, text == "t"); return text == "t" || text == "f";
    case Kind::Duration: return read_number<std::int64_t>(text, value) || store_if_read(interval_in(text), value);
    case Kind::Time: return store_if_read(event_time_in(text), value);
    case Kind::Date: return store_if_read(date_in(text), value);
    case Kind::TimeOfDay: return store_if_read(time_of_day_in(text), value);
    case Kind::Timestamp: return store_if_read(timestamp_in(text), value);
    case Kind::Text: type.set_text(value, text); return true;
    default: return false;
  }
}

}  // namespace

std::vector<std::string> column_names(const ValueType& record) { return relational::column_names(record, "PostgreSQL"); }

std::optional<std::string> column_text(const ValueType& type, const void* value) {
  if (const auto symbol = symbol_of(type, value)) return std::string(*symbol);
  std::optional<std::string> text;
  switch (type.kind) {
    case Kind::Optional: type.each(value, [&](const void* present) { text = column_text(*type.element, present); }); break;
    case Kind::Text: return storable(type.text(value));
    case Kind::Float32: detail::append_number(text.emplace(), load<float>(value)); break;
    case Kind::Float64: detail::append_number(text.emplace(), load<double>(value)); break;
    case Kind::Decimal64:
    case Kind::Decimal128:
    case Kind::TimeOfDay: append_logical(text.emplace(), type, value); break;
    case Kind::Date: return date_text(*static_cast<const Date*>(value));
    case Kind::Timestamp: return timestamp_text(*static_cast<const Timestamp*>(value));
    case Kind::List:
      if (holds_reals(type)) append_reals(text.emplace(), type, value);
      else append_bare(text.emplace(), type, value);
      break;
    case Kind::Time:
      if (*static_cast<const EventTime*>(value) == EventTime::max()) return "infinity";
      if (*static_cast<const EventTime*>(value) == EventTime::min()) return "-infinity";
      [[fallthrough]];
    default: append_bare(text.emplace(), type, value);
  }
  return text;
}

void append_copy_field(std::string& out, std::string_view text) {
  const auto* const escaped = std::ranges::find_if(text, [](unsigned char c) { return c < ' ' || c == '\\'; });
  out += std::string_view(text.begin(), escaped);
  for (const char c : std::string_view(escaped, text.end())) {
    switch (c) {
      case '\\': out += "\\\\"; break;
      case '\t': out += "\\t"; break;
      case '\n': out += "\\n"; break;
      case '\r': out += "\\r"; break;
      default: out += c;
    }
  }
}

std::string copy_field_text(std::string_view field) {
  std::string text;
  text.reserve(field.size());
  for (std::size_t at = 0; at < field.size(); ++at) {
    if (field[at] != '\\' || at + 1 == field.size()) {
      text += field[at];
      continue;
    }
    const char letter = field[++at];
    text += letter == 't' ? '\t' : letter == 'n' ? '\n' : letter == 'r' ? '\r' : letter;
  }
  return text;
}

void append_copy_value(std::string& out, const ValueType& type, const void* value) {
  if (type.kind == Kind::Text) append_copy_text(out, type.text(value));
  else if (const auto text = column_text(type, value)) append_copy_field(out, *text);
  else out += "\\N";
}

void append_copy_text(std::string& out, std::string_view text) {
  const auto is_plain_ascii = [](char c) { return static_cast<signed char>(c) >= ' ' && c != '\\'; };
  if (std::ranges::all_of(text, is_plain_ascii)) out += text;
  else append_copy_field(out, storable(text));
}

void append_copy_row(std::string& out, const ValueType& type, const void* record) {
  for (const ValuePart& part : type.parts) {
    if (&part != type.parts.data()) out += '\t';
    append_copy_value(out, *part.type, part.of(record));
  }
}

TupleParser::TupleParser(const ValueType& record, Rounding decimals) : type_(record), decimals_(decimals) {}

std::optional<std::string> TupleParser::parse(const Tuple& tuple, void* record) {
  WEIR_CHECK(tuple.size() == type_.parts.size(), "a tuple has other columns than were asked for:", tuple.size());
  for (std::size_t i = 0; i < tuple.size(); ++i) {
    const ValuePart& part = type_.parts[i];
    const std::optional<std::string>& text = tuple[i];
    const auto wrong = [&](const std::string& what) { return "column '" + std::string(part.name) + "' " + what; };
    if (!text) {
      if (!part.type->is_nullable()) return wrong("is NULL; " + term::kNullableColumn.text());
      part.type->clear(part.of(record));
    } else if (!is_utf8(*text)) {
      return wrong("is not UTF-8: " + quoted_excerpt(*text));
    } else if (const auto misfit = read(*text, *part.type, part.of(record))) {
      return wrong("does not fit its field" + *misfit);
    }
  }
  return std::nullopt;
}

std::optional<std::string> TupleParser::read(std::string_view text, const ValueType& type, void* value) {
  const auto misfit = [&] { return " (" + std::string(name_of(type.kind)) + "): " + quoted_excerpt(text); };
  if (type.kind == Kind::Optional) {
    std::optional<std::string> wrong;
    if (text == "null" && type.is_nullable() && !is_plain(type)) type.clear(value);  // JSON's
    else type.add(value, [&](void* present) { return !(wrong = read(text, *type.element, present)); });
    return wrong;
  }
  if (is_decimal(type.kind)) {
    const Result<Int128> read = parse_decimal(text, type.digits, decimals_);
    if (read) store_decimal(type, value, *read);
    return read ? std::nullopt : std::optional(" (" + to_text(type.digits) + "): " + quoted_excerpt(text) + " " + read.error().message);
  }
  if (is_plain(type)) return read_plain(text, type, value) ? std::nullopt : std::optional(misfit());
  if (type.kind == Kind::List && looks_like_array(text)) return read_array(text, type, value);
  if (type.kind == Kind::List && text.starts_with("\\x")) return read_bytes(text, type, value) ? std::nullopt : std::optional(misfit());
  std::unique_ptr<RowParser>& json = json_[&type];
  if (!json) json = make_message_parser("json", type, {});
  const auto error = json->parse(message_row(text, 1), slot_of(type), value);
  return error ? std::optional(": " + error->message) : std::nullopt;
}

std::optional<std::string> TupleParser::read_array(std::string_view text, const ValueType& list, void* value) {
  const auto items = array_items(text);
  if (!items) return " (list): " + quoted_excerpt(text);
  list.clear(value);
  std::optional<std::string> wrong;
  for (const std::optional<std::string>& item : *items) {
    if (!item && !list.element->is_nullable()) return ": an element is NULL; " + term::kNullableElements.text();
    if (!list.add(value, [&](void* element) { return !item || !(wrong = read(*item, *list.element, element)); })) break;
  }
  return wrong;
}

}  // namespace weir::postgres
