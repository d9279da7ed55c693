#include <weir/connectors/json_writing.hpp>

#include <algorithm>
#include <cmath>
#include <utility>

#include <nlohmann/json.hpp>

#include <weir/connectors/json_document.hpp>
#include <weir/connectors/plain_rows.hpp>
#include <weir/connectors/strict_json.hpp>
#include <weir/connectors/value_texts.hpp>

namespace weir {
namespace {

struct JsonStyle {
  TimeStyle times = TimeStyle::Iso;
  bool strict = false;  // see strict_json.hpp
};

void append_styled(std::string& out, const ValueType& type, const void* value, JsonStyle style);

template <class Number>
void append_json_real(std::string& out, Number number, JsonStyle style) {
  if (!std::isfinite(number)) out += "null";
  else if (style.strict) out += nlohmann::json(number).dump();
  else if (number == 0 && std::signbit(number)) out += "-0.0";  // without a fraction it would be read as the integer 0
  else append_real(out, number);
}

std::vector<ValuePart> present_by_name(std::vector<ValuePart> parts, const void* record) {
  std::erase_if(parts, [&](const ValuePart& part) { return present_in(part, record) == nullptr; });
  std::ranges::sort(parts, {}, &ValuePart::name);
  return parts;
}

/// See plain_fields.hpp.
char* write_plain_json(char* to, const ValueType& type, const void* value, TimeStyle times) {
  if (type.kind == Kind::Time && times == TimeStyle::Milliseconds && type.notation == nullptr)
    return write_digits(to, load<EventTime>(value).ms);
  if (type.kind != Kind::Text) return write_plain_number(to, type, value);
  char* const end = write_plain_text(to + 1, type, value, '\\');
  if (end == nullptr) return nullptr;
  *to = *end = '"';
  return end + 1;
}

void append_record(std::string& out, const std::vector<ValuePart>& parts, const void* record, JsonStyle style) {
  TextCursor object(out);
  for (const ValuePart& part : parts) {
    object.append({&part == parts.data() ? "{\"" : ",\"", 2});
    object.append(part.name);
    object.append("\":");
    const char* const end = style.strict ? nullptr : write_plain_json(object.room(), *part.type, part.of(record), style.times);
    if (end != nullptr) object.end_at(end);
    else append_styled(object.flushed(), *part.type, part.of(record), style);
  }
  object.append(parts.empty() ? "{}" : "}");
  object.flushed();
}

void append_name(std::string& out, std::string_view name) {
  append_json_text(out, name);
  out += ':';
}

/// Writes a tuple as an array, or a record with a notation, whose field names may need escapes, as an object.
void append_parts(std::string& out, const ValueType& type, const void* whole, JsonStyle style) {
  const bool is_object = type.kind == Kind::Record;
  out += is_object ? '{' : '[';
  for (const ValuePart& part : type.parts) {
    if (&part != type.parts.data()) out += ',';
    if (is_object) append_name(out, part.name);
    append_styled(out, *part.type, part.of(whole), style);
  }
  out += is_object ? '}' : ']';
}

void append_any_json(std::string& out, std::string_view text) {
  if (text.empty()) out += "null";
  else if (JsonDocument().parse_leniently(text)) append_json_text(out, text);
  else out += compact_json(text);
}

void append_spelled_json(std::string& out, const ValueType& type, const void* value, JsonStyle style) {
  const std::size_t begin = out.size();
  if (append_spelled(out, type, value, style.times) == Spelling::Number) return;
  const std::string text = out.substr(begin);
  out.resize(begin);
  append_json_text(out, text);
}

/// Writes a map with string keys as an object, and any other map or a list as an array.
void append_elements(std::string& out, const ValueType& type, const void* container, JsonStyle style) {
  const std::vector<ValuePart>& pair = type.element->parts;
  const bool is_object = type.kind == Kind::Map && pair[0].type->kind == Kind::Text;
  out += is_object ? '{' : '[';
  bool first = true;
  type.each(container, [&](const void* element) {
    if (!std::exchange(first, false)) out += ',';
    if (!is_object) return append_styled(out, *type.element, element, style);
    append_name(out, pair[0].type->text(pair[0].of(element)));
    append_styled(out, *pair[1].type, pair[1].of(element), style);
  });
  out += is_object ? '}' : ']';
}

void append_styled(std::string& out, const ValueType& type, const void* value, JsonStyle style) {
  switch (type.kind) {
    case Kind::Record:
      if (style.strict) return append_record(out, present_by_name(type.parts, value), value, style);
      if (type.notation != nullptr) return append_parts(out, type, value, style);
      return append_record(out, type.parts, value, style);
    case Kind::Tuple: return append_parts(out, type, value, style);
    case Kind::List:
    case Kind::Map: return append_elements(out, type, value, style);
    case Kind::Optional:
      if (const void* inner = present_in(type, value)) append_styled(out, *type.element, inner, style);
      else out += "null";
      return;
    case Kind::Text: return type.is_json ? append_any_json(out, type.text(value)) : append_json_text(out, type.text(value));
    case Kind::Bool: out += *static_cast<const bool*>(value) ? "true" : "false"; return;
    case Kind::Time: {
      if (type.notation != nullptr) return append_spelled_json(out, type, value, style);
      const bool quoted = style.times == TimeStyle::Iso;
      if (quoted) out += '"';
      append_time(out, *static_cast<const EventTime*>(value), style.times);
      if (quoted) out += '"';
      return;
    }
    case Kind::Float32: return append_json_real(out, load<float>(value), style);
    case Kind::Float64: return append_json_real(out, load<double>(value), style);
    default: return is_spelled(type) ? append_spelled_json(out, type, value, style) : append_integer(out, type.kind, value);
  }
}

}  // namespace

void append_json(std::string& out, const ValueType& type, const void* value, TimeStyle times) { append_styled(out, type, value, {times}); }

void append_json_lines(std::string& out, const ValueType& type, RecordRun records, TimeStyle times) {
  const auto general = [times](std::string& to, const ValueType& its_type, const void* value) {
    append_styled(to, its_type, value, {times});
  };
  PlainRows rows;
  if (type.kind != Kind::Record || type.notation != nullptr || type.parts.empty()) {
    rows.add({{}, 0, &type}, "");
    return rows.append(out, records, {'\\', 1}, "\n", general);
  }
  for (const ValuePart& part : type.parts) rows.add(part, (&part == type.parts.data() ? "{\"" : ",\"") + std::string(part.name) + "\":");
  rows.append(out, records, {'\\', 1}, "}\n", general);
}

std::string strict_json(const ValueType& type, const void* value) {
  std::string out;
  append_styled(out, type, value, {.strict = true});
  return out;
}

}  // namespace weir
