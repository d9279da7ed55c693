#include <weir/tables/json_encoder.hpp>

#include <algorithm>
#include <cmath>
#include <utility>

#include <weir/encoding/base64.hpp>
#include <weir/encoding/json_strings.hpp>
#include <weir/rows/characters.hpp>
#include <weir/tables/inside_text.hpp>

namespace weir::rows {
namespace {

/// Returns whether the text is ASCII.
bool append_escaped(RowBytes& out, std::string_view text) {
  bool ascii = true;
  const char* at = text.data();
  const char* const end = at + text.size();
  while (true) {
    char* const to = copy_to_text_end(at, end, out.room(static_cast<std::size_t>(end - at) + kTextRoom + kJsonEscapeBytes), ascii);
    out.end_at(at == end ? to : write_json_escape(to, static_cast<unsigned char>(*at)));
    if (at == end) return ascii;
    ++at;
  }
}

/// Flink escapes what takes two of Java's characters, and replaces invalid UTF-8.
void append_beyond_ascii(RowBytes& out, std::string_view text) {
  while (!text.empty()) {
    const Utf8Prefix prefix = utf8_prefix(text);
    const std::size_t size = prefix.is_character ? prefix.size : 0;
    if (size == 4) {
      for (const char16_t unit : characters::to_utf16(text.substr(0, size)))
        out.end_at(write_json_escape(out.room(kJsonEscapeBytes), unit));
    } else {
      append_escaped(out, size == 0 ? "\xEF\xBF\xBD" : text.substr(0, size));
    }
    text.remove_prefix(std::max<std::size_t>(size, 1));
  }
}

/// Copies a text if all its characters stand for themselves. Writes up to 16 bytes more.
bool copy_plain_text(std::string_view text, char* to) {
  if (text.size() < usual_json::kBlock) {
    std::memcpy(to, text.data(), text.size());
    return usual_json::count_plain(to) >= text.size();
  }
  const std::size_t last = text.size() - usual_json::kBlock;
  std::uint64_t stops = 0;
  for (std::size_t at = 0;; at = std::min(at + usual_json::kBlock, last)) {
    stops |= usual_json::stops(&text[at]);
    std::memcpy(to + at, &text[at], usual_json::kBlock);
    if (at == last) return stops == 0;
  }
}

void append_json_string(RowBytes& out, std::string_view text) {
  char* const to = out.room(text.size() + 2 + usual_json::kBlock);
  if (copy_plain_text(text, to + 1)) {
    to[0] = to[text.size() + 1] = '"';
    return out.end_at(to + text.size() + 2);
  }
  out.append('"');
  const std::size_t begin = out.size();
  const auto is_long_character = [](char c) { return static_cast<unsigned char>(c) >= 0xf0; };
  if (!append_escaped(out, text) && (std::ranges::any_of(text, is_long_character) || !is_utf8(text))) {
    out.end_at(out.view().data() + begin);
    append_beyond_ascii(out, text);
  }
  out.append('"');
}

void append_json_text(RowBytes& out, const Text& text) {
  char* const to = out.room(2 + usual_json::kBlock);
  const auto is_special = [](auto bytes) { return ((bytes ^ 2) < 0x21) | (bytes == '\\'); };  // see usual_json::stops()
  if (!copy_inside_text(text, to + 1, is_special)) return append_json_string(out, text);
  to[0] = to[text.size() + 1] = '"';
  out.end_at(to + text.size() + 2);
}

}  // namespace

std::string json_text_of(std::string_view text) {
  std::string out;
  append_json_quoted(out, text);
  return out;
}

JsonEncoder::Part::Part(const Field& field, const JsonRules& rules)
    : name(field.name), member(json_text_of(field.name) + ":"), id(field.type.id), writer(field.type, rules.times, rules.decimals) {
  for (const Field& inner : field.type.fields) parts.emplace_back(inner, rules);
}

JsonEncoder::JsonEncoder(const Fields& fields, JsonRules rules) : rules_(std::move(rules)) {
  require_json_types(fields);
  for (const Field& field : fields) parts_.emplace_back(field, rules_);
}

void JsonEncoder::append(RowBytes& out, std::size_t row, Sign /*sign*/) { append_object(out, parts_, *columns_, row); }

void JsonEncoder::append_object(RowBytes& out, std::vector<Part>& parts, const Vectors& fields, std::size_t row) {
  char before = '{';
  for (std::size_t i = 0; i < parts.size(); ++i) {
    if (rules_.omits_nulls && fields[i]->is_null(row)) continue;
    const std::string& member = parts[i].member;
    char* const to = out.room(member.size() + 1);
    *to = std::exchange(before, ',');
    out.end_at(std::copy(member.begin(), member.end(), to + 1));
    append_value(out, parts[i], *fields[i], row);
  }
  if (before == '{') out.append('{');
  out.append('}');
}

void JsonEncoder::append_value(RowBytes& out, Part& part, const Vector& vector, std::size_t row) {
  if (vector.is_null(row)) return out.append("null");
  bool is_quoted = false;
  switch (part.id) {
    case TypeId::Null: return out.append("null");
    case TypeId::Char:
    case TypeId::VarChar: return append_json_text(out, vector.values<Text>()[row]);
    case TypeId::Bytes:
      scratch_.clear();
      append_base64(scratch_, vector.values<Text>()[row]);
      return append_json_string(out, scratch_);
    case TypeId::Row: return append_object(out, part.parts, vector.children(), row);
    case TypeId::Array:
    case TypeId::Map:
    case TypeId::Multiset: return append_list(out, part, vector, row);
    case TypeId::Float: is_quoted = !std::isfinite(vector.values<float>()[row]); break;
    case TypeId::Double: is_quoted = !std::isfinite(vector.values<double>()[row]); break;
    default: is_quoted = part.id >= TypeId::Date && part.id <= TypeId::TimestampLtz;
  }
  char* to = out.room(FieldWriter::kRoom + 2);
  *to = '"';
  to = part.writer.write(to + int{is_quoted}, vector, row);
  *to = '"';
  out.end_at(to + int{is_quoted});
}

void JsonEncoder::append_list(RowBytes& out, Part& part, const Vector& vector, std::size_t row) {
  const bool is_array = part.id == TypeId::Array;
  const Vector& elements = vector.child();
  out.append(is_array ? '[' : '{');
  bool is_first = true;
  for (std::uint32_t element = vector.begin_of(row); element < vector.end_of(row); ++element) {
    const bool lacks_key = !is_array && elements.child(0).is_null(element);
    if (lacks_key && rules_.null_keys == JsonRules::NullKeys::Drop) continue;
    if (lacks_key && rules_.null_keys == JsonRules::NullKeys::Fail)
      throw PermanentFailure("a key in the MAP " + part.name + " is NULL; set 'map-null-key.mode' of the format to 'DROP' or 'LITERAL'");
    if (!std::exchange(is_first, false)) out.append(',');
    if (is_array) {
      append_value(out, part.parts[0], elements, element);
    } else {
      append_json_string(out, lacks_key ? std::string_view(rules_.null_key) : elements.child(0).values<Text>()[element].view());
      out.append(':');
      append_value(out, part.parts[0].parts[1], elements.child(1), element);
    }
  }
  out.append(is_array ? ']' : '}');
}

}  // namespace weir::rows
