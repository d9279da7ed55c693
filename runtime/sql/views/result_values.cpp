#include <weir/sql/result_values.hpp>

#include <weir/base/hex.hpp>
#include <weir/rows/datum.hpp>
#include <weir/rows/packed_rows.hpp>
#include <weir/rows/value_text.hpp>

namespace weir::sql {

void ResultValues::add(const rows::Vector& column, std::size_t row, const rows::DataType& type) {
  if (column.is_null(row)) return add_null();
  value_.clear();
  if (format_ == ValueFormat::Packed) rows::pack_value(column, row, value_);
  else if (type.id == rows::TypeId::Bytes) value_ = "\\x" + hex_text(column.values<Text>()[row].view());
  else rows::append_value(value_, column, row, type, rows::TimeZone());
  add_bytes(value_);
}

void ResultValues::add_packed_row(std::string_view row, const rows::Fields& fields) {
  for (const rows::Field& field : fields) {
    if (format_ == ValueFormat::Packed && !row.starts_with('\0')) {
      add_bytes(rows::take_value(row, field.type));
      continue;
    }
    rows::Vector column(field.type);
    rows::unpack_value(row, column);
    add(column, 0, field.type);
  }
}

void ResultValues::add_text(std::string_view text) {
  const rows::DataType type = rows::DataType::of(rows::TypeId::VarChar);
  add(rows::Datum::of_text(Text(text)).repeated(type, 1), 0, type);
}

void ResultValues::add_integer(std::int64_t number) {
  value_.clear();
  if (format_ == ValueFormat::Packed) rows::pack_integer(number, value_);
  else value_ = std::to_string(number);
  add_bytes(value_);
}

void ResultValues::add_null() { out_.append(4, '\xff'); }

void ResultValues::add_bytes(std::string_view bytes) {
  for (int shift = 24; shift >= 0; shift -= 8) out_ += static_cast<char>(bytes.size() >> shift);
  out_ += bytes;
}

}  // namespace weir::sql
