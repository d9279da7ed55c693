#include <weir/rows/json_writer.hpp>

#include <algorithm>
#include <cmath>
#include <numeric>

#include <weir/base/hex.hpp>
#include <weir/rows/base64.hpp>
#include <weir/rows/characters.hpp>
#include <weir/rows/decimal_digits.hpp>
#include <weir/rows/value_text.hpp>

namespace weir::rows {

namespace {

/// Members `first` up to `end`. Of those with one name the last counts.
template <class Name, class AppendValue>
void append_json_members(std::string& out, std::size_t first, std::size_t end, const Name& name, const AppendValue& append_member) {
  std::vector<std::size_t> order(end - first);
  std::iota(order.begin(), order.end(), first);
  std::sort(order.begin(), order.end(), [&](std::size_t a, std::size_t b) {
    const int by_name = characters::compare_as_utf16(name(a), name(b));
    return by_name == 0 ? a < b : by_name < 0;
  });
  out += '{';
  for (std::size_t i = 0; i < order.size(); ++i) {
    const bool is_last = i + 1 == order.size();
    if (!is_last && name(order[i]) == name(order[i + 1])) continue;
    append_json_string(out, name(order[i]));
    out += ':';
    append_member(order[i]);
    if (!is_last) out += ',';
  }
  out += '}';
}

void append_json_real(std::string& out, double number) {
  if (std::isfinite(number)) return DecimalDigits(number).append_as_java(out);
  append_real(out += '"', number);
  out += '"';
}

void append_json_time(std::string& out, const Vector& vector, std::size_t row, const DataType& type) {
  std::string text;
  append_value(text, vector, row, type, TimeZone());
  std::ranges::replace(text, ' ', 'T');
  if (text.find('.') != std::string::npos) text.resize(text.find_last_not_of('0') + 1);
  if (text.ends_with('.')) text.pop_back();
  append_json_string(out, type.id == TypeId::TimestampLtz ? text + 'Z' : text);
}

}  // namespace

bool builds_json(const Expression& value) { return value.is_call("JSON_OBJECT") || value.is_call("JSON_ARRAY") || value.is_call("JSON"); }

bool can_be_json(const DataType& type) {
  if (type.is_interval() || ((type.id == TypeId::Map || type.id == TypeId::Multiset) && !type.key().is_text())) return false;
  return std::ranges::all_of(type.fields, [](const Field& field) { return can_be_json(field.type); });
}

void append_json(std::string& out, const Vector& vector, std::size_t row, const DataType& type) {
  switch (vector.is_null(row) ? TypeId::Null : type.id) {
    case TypeId::Null: out += "null"; return;
    case TypeId::Boolean: out += vector.integer(row) != 0 ? "true" : "false"; return;
    case TypeId::Float: return append_json_real(out, vector.values<float>()[row]);
    case TypeId::Double: return append_json_real(out, vector.values<double>()[row]);
    case TypeId::Char:
    case TypeId::VarChar: return append_json_string(out, vector.values<Text>()[row]);
    case TypeId::Bytes:
      append_base64(out += '"', vector.values<Text>()[row]);
      out += '"';
      return;
    case TypeId::Decimal: {
      std::string digits;
      append_decimal(digits, {vector.integer(row), type.scale});
      return DecimalDigits(digits).append_as_java(out);
    }
    case TypeId::Date:
    case TypeId::Time:
    case TypeId::Timestamp:
    case TypeId::TimestampLtz: return append_json_time(out, vector, row, type);
    case TypeId::Row:
      return append_json_members(
          out, 0, type.fields.size(), [&](std::size_t i) { return std::string_view(type.fields[i].name); },
          [&](std::size_t i) { append_json(out, vector.child(i), row, type.fields[i].type); });
    case TypeId::Array:
      out += '[';
      for (std::size_t i = vector.begin_of(row); i < vector.end_of(row); ++i)
        append_json(out.append(i == vector.begin_of(row) ? "" : ","), vector.child(), i, type.element());
      out += ']';
      return;
    case TypeId::Map:
    case TypeId::Multiset:
      return append_json_members(
          out, vector.begin_of(row), vector.end_of(row), [&](std::size_t i) { return vector.child().child(0).values<Text>()[i].view(); },
          [&](std::size_t i) { append_json(out, vector.child().child(1), i, type.value()); });
    default: out += std::to_string(static_cast<std::int64_t>(vector.integer(row)));
  }
}

void append_json_string(std::string& out, std::string_view text) {
  out += '"';
  while (true) {
    const auto* const stop =
        std::ranges::find_if(text, [](char c) { return c == '"' || c == '\\' || static_cast<unsigned char>(c) < ' '; });
    out.append(text.begin(), stop);
    if (stop == text.end()) break;
    const std::size_t known = std::string_view("\"\\\b\f\n\r\t").find(*stop);
    if (known == std::string_view::npos) append_hex(out += "\\u00", *stop, kUpperHexDigits);
    else out += {'\\', "\"\\bfnrt"[known]};
    text = {stop + 1, text.end()};
  }
  out += '"';
}

}  // namespace weir::rows
