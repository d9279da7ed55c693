#include <weir/connectors/json_writing.hpp>

#include <cmath>
#include <utility>

#include <nlohmann/json.hpp>

#include <weir/connectors/text_scan.hpp>

namespace weir {
namespace {

template <class Number>
void append_real(std::string& out, Number number) {
  if (!std::isfinite(number)) out += "null";
  else if (number == 0 && std::signbit(number)) out += "-0.0";  // without a fraction it would be read as the integer 0
  else detail::append_number(out, number);
}

void append_record(std::string& out, const ValueType& type, const void* record, TimeStyle times) {
  char before = '{';
  for (const ValuePart& part : type.parts) {
    out += std::exchange(before, ',');
    ((out += '"') += part.name) += "\":";
    append_json(out, *part.type, part.of(record), times);
  }
  out += type.parts.empty() ? "{}" : "}";
}

void append_tuple(std::string& out, const ValueType& type, const void* tuple, TimeStyle times) {
  char before = '[';
  for (const ValuePart& part : type.parts) {
    out += std::exchange(before, ',');
    append_json(out, *part.type, part.of(tuple), times);
  }
  out += type.parts.empty() ? "[]" : "]";
}

void append_list(std::string& out, const ValueType& type, const void* list, TimeStyle times) {
  out += '[';
  bool first = true;
  type.each(list, [&](const void* element) {
    if (!std::exchange(first, false)) out += ',';
    append_json(out, *type.element, element, times);
  });
  out += ']';
}

void append_map(std::string& out, const ValueType& type, const void* map, TimeStyle times) {
  const ValuePart& key = type.element->parts[0];
  const ValuePart& mapped = type.element->parts[1];
  if (key.type->kind != Kind::Text) return append_list(out, type, map, times);
  out += '{';
  bool first = true;
  type.each(map, [&](const void* pair) {
    if (!std::exchange(first, false)) out += ',';
    append_json_text(out, key.type->text(key.of(pair)));
    out += ':';
    append_json(out, *mapped.type, mapped.of(pair), times);
  });
  out += '}';
}

void append_escaped(std::string& out, char c) {
  constexpr std::string_view hex = "0123456789abcdef";
  out += '\\';
  switch (c) {
    case '"':
    case '\\': out += c; break;
    case '\b': out += 'b'; break;
    case '\f': out += 'f'; break;
    case '\n': out += 'n'; break;
    case '\r': out += 'r'; break;
    case '\t': out += 't'; break;
    default:
      out += "u00";
      out += hex[static_cast<unsigned char>(c) >> 4];
      out += hex[static_cast<unsigned char>(c) & 15];
  }
}

}  // namespace

void append_json(std::string& out, const ValueType& type, const void* value, TimeStyle times) {
  switch (type.kind) {
    case Kind::Record: return append_record(out, type, value, times);
    case Kind::Tuple: return append_tuple(out, type, value, times);
    case Kind::List: return append_list(out, type, value, times);
    case Kind::Map: return append_map(out, type, value, times);
    case Kind::Optional: {
      bool absent = true;
      type.each(value, [&](const void* inner) {
        absent = false;
        append_json(out, *type.element, inner, times);
      });
      if (absent) out += "null";
      return;
    }
    case Kind::Text: return append_json_text(out, type.text(value));
    case Kind::Bool: out += *static_cast<const bool*>(value) ? "true" : "false"; return;
    case Kind::Time: {
      const bool quoted = times == TimeStyle::Iso;
      if (quoted) out += '"';
      append_time(out, *static_cast<const EventTime*>(value), times);
      if (quoted) out += '"';
      return;
    }
    case Kind::Float32: return append_real(out, load<float>(value));
    case Kind::Float64: return append_real(out, load<double>(value));
    default: return append_integer(out, type.kind, value);
  }
}

void append_json_text(std::string& out, std::string_view text) {
  const std::size_t before = out.size();
  const char* at = text.data();
  const char* const end = at + text.size();
  bool ascii = true;
  out += '"';
  while (true) {
    const char* const plain = find_text_end(at, end, ascii);
    out.append(at, plain);
    if (plain == end) break;
    append_escaped(out, *plain);
    at = plain + 1;
  }
  out += '"';
  if (ascii || is_utf8(text)) return;
  out.resize(before);
  out += nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace weir
