#include <weir/rows/json_document.hpp>

#include <algorithm>
#include <charconv>

#include <weir/rows/characters.hpp>
#include <weir/rows/decimal_digits.hpp>
#include <weir/rows/json_writer.hpp>

namespace weir::rows {

namespace {

bool is_json_blank(char c) { return c == ' ' || c == '\n' || c == '\t' || c == '\r'; }

}  // namespace

const JsonDocument::Value* JsonDocument::Value::member(std::string_view wanted) const {
  const Value* found = nullptr;
  for (const Value* inner = first_inside(); inner != after(); inner = inner->after()) {
    if (inner->name == wanted) found = inner;
  }
  return found;
}

const JsonDocument::Value* JsonDocument::parse(std::string_view text) {
  rest_ = text;
  values_.clear();
  unescaped_.clear();
  unescaped_.reserve(text.size());
  if (!read_value({}, 1)) return nullptr;
  const Kind kind = values_[0].kind;
  if (rest_.empty() || kind >= Kind::String) return values_.data();
  const bool ends = kind >= Kind::Integer ? is_json_blank(rest_[0]) : !characters::is_letter(rest_[0]) && !characters::is_digit(rest_[0]);
  return ends ? values_.data() : nullptr;
}

bool JsonDocument::take(char c) {
  while (!rest_.empty() && is_json_blank(rest_[0])) rest_.remove_prefix(1);
  if (!rest_.starts_with(c)) return false;
  rest_.remove_prefix(1);
  return true;
}

bool JsonDocument::read_value(std::string_view name, int depth) {
  const std::size_t index = values_.size();
  Value& value = values_.emplace_back(Value{.name = name});
  if (take('"')) {
    const std::optional<std::string_view> text = read_string();
    value.kind = Kind::String;
    value.text = text.value_or("");
    return text.has_value();
  }
  if (rest_.empty()) return false;
  if (rest_[0] == '-' || characters::is_digit(rest_[0])) return read_number(value);
  if (const bool is_object = take('{'); is_object || take('[')) {
    value.kind = is_object ? Kind::Object : Kind::Array;
    if (depth > kDeepestJson || !read_inside(is_object ? '}' : ']', depth)) return false;
    values_[index].extent = static_cast<std::uint32_t>(values_.size() - index);
    return true;
  }
  value.kind = rest_[0] == 'n' ? Kind::Null : Kind::Boolean;
  value.text = rest_[0] == 'n' ? "null" : rest_[0] == 't' ? "true" : "false";
  if (!rest_.starts_with(value.text)) return false;
  rest_.remove_prefix(value.text.size());
  return true;
}

bool JsonDocument::read_inside(char closing, int depth) {
  if (take(closing)) return true;
  do {
    std::optional<std::string_view> name = std::string_view();
    if (closing == '}') {
      name = take('"') ? read_string() : std::nullopt;
      if (!name || !take(':')) return false;
    }
    if (!read_value(*name, depth + 1)) return false;
  } while (take(','));
  return take(closing);
}

bool JsonDocument::read_number(Value& value) {
  std::size_t at = 0;
  const auto skips = [&](char a, char b) {
    if (at == rest_.size() || (rest_[at] != a && rest_[at] != b)) return false;
    ++at;
    return true;
  };
  const auto skips_digits = [&] {
    const std::size_t from = at;
    while (at < rest_.size() && characters::is_digit(rest_[at])) ++at;
    return at > from;
  };
  skips('-', '-');
  if (!skips('0', '0') && !skips_digits()) return false;
  const std::size_t whole = at;
  if (skips('.', '.') && !skips_digits()) return false;
  if (skips('e', 'E')) {
    skips('+', '-');
    if (!skips_digits()) return false;
  }
  value.kind = at == whole ? Kind::Integer : Kind::Fraction;
  value.text = rest_.substr(0, at);
  rest_.remove_prefix(at);
  return true;
}

std::optional<std::string_view> JsonDocument::read_string() {
  const std::size_t from = unescaped_.size();
  while (true) {
    std::size_t at = 0;
    while (at < rest_.size() && rest_[at] != '"' && rest_[at] != '\\' && static_cast<unsigned char>(rest_[at]) >= ' ') ++at;
    if (at == rest_.size()) return std::nullopt;
    const std::string_view plain = rest_.substr(0, at);
    const char stop = rest_[at];
    rest_.remove_prefix(at + 1);
    if (stop == '"' && unescaped_.size() == from) return plain;
    unescaped_ += plain;
    if (stop == '"') return std::string_view(unescaped_).substr(from);
    if (stop != '\\' || !read_escape()) return std::nullopt;
  }
}

bool JsonDocument::read_escape() {
  if (rest_.empty()) return false;
  if (const std::size_t known = std::string_view("\"\\/bfnrt").find(rest_[0]); known != std::string_view::npos) {
    unescaped_ += "\"\\/\b\f\n\r\t"[known];
    rest_.remove_prefix(1);
    return true;
  }
  std::u16string units;
  while (true) {
    std::uint16_t unit = 0;
    if (rest_.size() < 5 || rest_[0] != 'u' || std::from_chars(&rest_[1], &rest_[1] + 4, unit, 16).ptr != &rest_[1] + 4) return false;
    units += static_cast<char16_t>(unit);
    rest_.remove_prefix(5);
    if (unit >> 10 != 0xd800 >> 10 || !rest_.starts_with("\\u")) break;
    rest_.remove_prefix(1);
  }
  characters::append_utf16(unescaped_, units);
  return true;
}

void append_json(std::string& out, const JsonDocument::Value& value) {
  using Kind = JsonDocument::Kind;
  if (value.kind == Kind::String) return append_json_string(out, value.text);
  if (value.is_scalar()) return append_scalar(out, value);
  const bool is_object = value.kind == Kind::Object;
  std::vector<const JsonDocument::Value*> inside;
  for (const auto* inner = value.first_inside(); inner != value.after(); inner = inner->after()) inside.push_back(inner);
  if (is_object) {
    std::ranges::sort(inside, [](const auto* a, const auto* b) {
      return a->name == b->name ? a < b : characters::compare_as_utf16(a->name, b->name) < 0;
    });
  }
  out += is_object ? '{' : '[';
  for (std::size_t i = 0; i < inside.size(); ++i) {
    const bool is_last = i + 1 == inside.size();
    if (is_object && !is_last && inside[i]->name == inside[i + 1]->name) continue;
    if (is_object) append_json_string(out, inside[i]->name);
    if (is_object) out += ':';
    append_json(out, *inside[i]);
    if (!is_last) out += ',';
  }
  out += is_object ? '}' : ']';
}

void append_scalar(std::string& out, const JsonDocument::Value& value) {
  if (value.kind == JsonDocument::Kind::Fraction) DecimalDigits(value.text).append_as_java(out);
  else out += value.kind == JsonDocument::Kind::Integer && value.text == "-0" ? "0" : value.text;
}

}  // namespace weir::rows
