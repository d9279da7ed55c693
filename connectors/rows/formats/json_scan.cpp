#include <weir/tables/json_scan.hpp>

#include <map>
#include <vector>

#include <weir/encoding/json_strings.hpp>
#include <weir/tables/json_encoder.hpp>

namespace weir::rows {

bool JsonScan::copy_value(std::string& out, Fractions fractions, int depth) {
  const char first = peek();
  if (first == '{') return depth > 0 && copy_object(out, fractions, depth - 1);
  if (first == '[') {
    const std::size_t begin = (out += '[').size();
    const bool is_read =
        depth > 0 && elements('[', ']', [&] { return copy_value(out.size() > begin ? out += ',' : out, fractions, depth - 1); });
    out += ']';
    return is_read;
  }
  JsonToken token;
  if (!read_scalar(token)) return false;
  if (token.kind == JsonTokenKind::String) append_json_quoted(out, token.text);
  else if (token.kind <= JsonTokenKind::Boolean) out += token.text;
  else append_tree_number(out, token.text, fractions);
  return true;
}

/// A member that comes again keeps its first place and gets its last value.
bool JsonScan::copy_object(std::string& out, Fractions fractions, int depth) {
  std::map<std::string, std::string> values;
  std::vector<const std::pair<const std::string, std::string>*> members;
  const bool is_read = elements('{', '}', [&] {
    std::string_view name;
    if (!member_name(name)) return false;
    const auto [member, is_new] = values.insert_or_assign(json_text_of(name), std::string());
    if (is_new) members.push_back(&*member);
    return copy_value(member->second, fractions, depth);
  });
  out += '{';
  for (const auto* member : members)
    out.append(member == members.front() ? "" : ",").append(member->first).append(":").append(member->second);
  out += '}';
  return is_read;
}

void append_tree_number(std::string& out, std::string_view number, JsonScan::Fractions fractions) {
  if (!is_json_fraction(number)) {
    out += number == "-0" ? "0" : number;
    return;
  }
  if (fractions == JsonScan::Fractions::Doubles) return append_real(out, double_from(number).value_or(0));
  const std::size_t mark = std::min(number.find_first_of("eE"), number.size());
  std::int32_t exponent = 0;
  if (mark < number.size()) std::from_chars(&number[mark + (number[mark + 1] == '+' ? 2 : 1)], number.data() + number.size(), exponent);
  std::string digits(number.substr(0, mark));
  const auto scale = static_cast<std::int64_t>(mark - std::min(digits.find('.'), mark - 1) - 1) - exponent;
  std::erase_if(digits, [](char c) { return c == '.' || c == '-'; });
  std::string text(digits.size() + FieldWriter::kRoom, '\0');
  text.resize(static_cast<std::size_t>(write_shortest_decimal(text.data(), digits, scale) - text.data()));
  out.append(number.front() == '-' && text != "0" ? "-" : "").append(text);
}

}  // namespace weir::rows
