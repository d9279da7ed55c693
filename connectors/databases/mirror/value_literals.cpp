#include <weir/connectors/value_literals.hpp>

#include <array>
#include <charconv>

#include <weir/base/operator_warning.hpp>
#include <weir/base/parse_whole.hpp>
#include <weir/encoding/json_strings.hpp>

namespace weir::databases {
namespace {

std::string invalid_value_text(const std::string& table, const TargetColumn& column, std::string_view text) {
  constexpr std::size_t kShownBytes = 80;
  std::string problem = "column " + column.name + " of " + table + " has the type " + column.declared + ", which cannot store ";
  append_json_text(problem, text.substr(0, kShownBytes));
  return problem;
}

}  // namespace

bool append_value(std::string& out, const TargetDialect& dialect, const TargetColumn& column, std::string_view text) {
  std::array<char, 32> digits{};
  if (column.source.kind == TypeKind::Char) text = text.substr(0, text.find_last_not_of(' ') + 1);
  if (column.source.kind == TypeKind::Float && column.source.size == 32 && is_plain_number(text)) {
    if (const auto number = parse_whole<float>(text))
      text = {digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), static_cast<double>(*number)).ptr};
  }
  return dialect.append_literal(out, column, text);
}

void ValueLiterals::append(std::string& out, const std::string& table, const TargetColumn& column, PackedValue value) {
  if (value.is_present()) {
    if (append_value(out, dialect_, column, value.text)) return;
    const std::string problem = invalid_value_text(table, column, value.text);
    if (invalid_ == InvalidValues::DeadLetter) throw Rejection(problem, Rejection::Of::Value);
    if (invalid_ == InvalidValues::Fail)
      throw Rejection(problem + "; to write NULL instead, resume with 'sink.invalid-values' = 'null'", Rejection::Of::Value);
    if (warned_.insert(table + column.name).second) warn(sink_, problem + "; such values are written as NULL");
  }
  out += "NULL";
}

void ValueLiterals::append_key(std::string& out, const std::string& table, const TargetColumn& column, PackedValue value) const {
  if (!value.is_present()) out += "NULL";
  else if (!append_value(out, dialect_, column, value.text))
    throw Rejection(invalid_value_text(table, column, value.text), Rejection::Of::Value);
}

std::string ValueLiterals::literal(const std::string& table, const TargetColumn& column, PackedValue value) {
  std::string text;
  append(text, table, column, value);
  return text;
}

}  // namespace weir::databases
