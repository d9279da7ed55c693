#include <weir/postgres/columns.hpp>

#include <weir/base/text.hpp>
#include <weir/connectors/text_scan.hpp>

namespace weir::postgres {
namespace {

std::string storable(std::string_view text) {
  if (text.find('\0') == std::string_view::npos && is_utf8(text)) return std::string(text);
  constexpr std::size_t kLongestLetter = 4;  // bytes
  std::string out;
  while (!text.empty()) {
    std::size_t bytes = 1;
    while (bytes <= kLongestLetter && !is_utf8(text.substr(0, bytes))) ++bytes;
    const bool good = bytes <= kLongestLetter && text.front() != '\0';
    out += good ? text.substr(0, bytes) : "\uFFFD";
    text.remove_prefix(good ? bytes : 1);
  }
  return out;
}

template <class Number>
bool read_number(std::string_view text, void* value) {
  Number number{};
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  store(value, number);
  const std::string_view rest(end, text.data() + text.size());  // a numeric column writes 3 as 3.00
  return error == std::errc() && (rest.empty() || (rest.front() == '.' && rest.find_first_not_of('0', 1) == std::string_view::npos));
}

bool read_time(std::string_view text, void* value) {
  std::optional<EventTime> time = parse_event_time(text);
  if (text == "infinity") time = EventTime::max();
  if (text == "-infinity") time = EventTime::min();
  if (time) *static_cast<EventTime*>(value) = *time;
  return time.has_value();
}

bool read_plain(std::string_view text, const ValueType& type, void* value) {
  switch (type.kind) {
    case Kind::Optional: return type.add(value, [&](void* present) { return read_plain(text, *type.element, present); });
    case Kind::Bool: store(value, text == "t"); return text == "t" || text == "f";
    case Kind::Int8: return read_number<std::int8_t>(text, value);
    case Kind::Int16: return read_number<std::int16_t>(text, value);
    case Kind::Int32: return read_number<std::int32_t>(text, value);
    case Kind::Duration:
    case Kind::Int64: return read_number<std::int64_t>(text, value);
    case Kind::UInt8: return read_number<std::uint8_t>(text, value);
    case Kind::UInt16: return read_number<std::uint16_t>(text, value);
    case Kind::UInt32: return read_number<std::uint32_t>(text, value);
    case Kind::UInt64: return read_number<std::uint64_t>(text, value);
    case Kind::Float32: return read_number<float>(text, value);
    case Kind::Float64: return read_number<double>(text, value);
    case Kind::Time: return read_time(text, value);
    case Kind::Text: type.set_text(value, text); return true;
    default: return false;
  }
}

}  // namespace

std::vector<std::string> column_names(const ValueType& record) {
  if (record.kind != Kind::Record || record.parts.empty())
    throw PermanentFailure("PostgreSQL: rows must be records whose fields are named like the columns; see WEIR_RECORD");
  std::vector<std::string> names;
  names.reserve(record.parts.size());
  for (const ValuePart& part : record.parts) names.emplace_back(part.name);
  return names;
}

std::optional<std::string> column_text(const ValueType& type, const void* value) {
  std::optional<std::string> text;
  switch (type.kind) {
    case Kind::Optional: type.each(value, [&](const void* present) { text = column_text(*type.element, present); }); break;
    case Kind::Text: return storable(type.text(value));
    case Kind::Float32: detail::append_number(text.emplace(), load<float>(value)); break;
    case Kind::Float64: detail::append_number(text.emplace(), load<double>(value)); break;
    case Kind::Time:
      if (*static_cast<const EventTime*>(value) == EventTime::max()) return "infinity";
      if (*static_cast<const EventTime*>(value) == EventTime::min()) return "-infinity";
      [[fallthrough]];
    default: append_bare(text.emplace(), type, value);
  }
  return text;
}

void append_copy_row(std::string& out, const ValueType& type, const void* record) {
  for (const ValuePart& part : type.parts) {
    if (&part != type.parts.data()) out += '\t';
    const auto text = column_text(*part.type, part.of(record));
    if (!text) {
      out += "\\N";
      continue;
    }
    for (const char c : *text) {
      switch (c) {
        case '\\': out += "\\\\"; break;
        case '\t': out += "\\t"; break;
        case '\n': out += "\\n"; break;
        case '\r': out += "\\r"; break;
        default: out += c;
      }
    }
  }
}

TupleParser::TupleParser(const ValueType& record) : type_(record) {
  for (const ValuePart& part : record.parts) json_.push_back(is_plain(*part.type) ? nullptr : make_message_parser("json", *part.type, {}));
}

std::optional<std::string> TupleParser::parse(const Tuple& tuple, void* record) {
  WEIR_CHECK(tuple.size() == type_.parts.size(), "a tuple has other columns than were asked for:", tuple.size());
  for (std::size_t i = 0; i < tuple.size(); ++i) {
    const ValuePart& part = type_.parts[i];
    const std::optional<std::string>& text = tuple[i];
    const bool optional = part.type->kind == Kind::Optional;
    const auto wrong = [&](const std::string& what) { return "column '" + std::string(part.name) + "' " + what; };
    if (!text) {
      if (!optional) return wrong("is NULL; make its field a std::optional");
      part.type->clear(part.of(record));
    } else if (json_[i]) {
      if (const auto error = json_[i]->parse(message_row(*text, 1), slot_of(*part.type), part.of(record)))
        return wrong("does not fit its field: " + error->message);
    } else if (!read_plain(*text, *part.type, part.of(record))) {
      const Kind kind = optional ? part.type->element->kind : part.type->kind;
      return wrong("does not fit its field (" + std::string(name_of(kind)) + "): " + quoted_excerpt(*text));
    }
  }
  return std::nullopt;
}

}  // namespace weir::postgres
