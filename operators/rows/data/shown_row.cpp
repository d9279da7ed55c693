#include <weir/rows/shown_row.hpp>

#include <weir/encoding/utf8.hpp>
#include <weir/rows/datum.hpp>

namespace weir::rows {

std::string shown_value(const Vector& vector, std::size_t row, const DataType& type) {
  return shown_text(to_text(Datum::at(vector, row), type));
}

std::string shown_text(std::string text) {
  constexpr std::size_t kMostBytes = 200;
  if (text.size() <= kMostBytes) return text;
  text.resize(truncated_utf8(text, kMostBytes).size());
  return text + "...";
}

std::string shown_row(const Fields& fields, const Vectors& columns, std::size_t row) {
  constexpr std::size_t kMostBytes = 1000;  // some lines of a terminal
  std::string text;
  for (std::size_t i = 0; i < fields.size(); ++i) {
    if (fields[i].name.empty()) continue;
    if (text.size() > kMostBytes) return text + ", ...";
    text += (text.empty() ? "; the row has " : ", ") + fields[i].name + " = " + shown_value(*columns[i], row, fields[i].type);
  }
  return text;
}

}  // namespace weir::rows
