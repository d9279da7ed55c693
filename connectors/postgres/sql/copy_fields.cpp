#include <weir/postgres_tables/copy_fields.hpp>

#include <array>

#include <weir/base/digits.hpp>
#include <weir/postgres/columns.hpp>

namespace weir::rows {
namespace {

bool has_copy_fast_path(const DataType& type) {
  if (type.is_timestamp()) return type.storage() == Storage::Int64;
  return type.is_text() || type.id == TypeId::Int || type.id == TypeId::BigInt || type.id == TypeId::Decimal;
}

Fields without_copy_fast_path(Fields fields) {
  std::erase_if(fields, [](const Field& field) { return has_copy_fast_path(field.type); });
  return fields;
}

void append_copy_integer(std::string& out, std::int64_t number) {
  std::array<char, kDigitsRoom> digits;
  out.append(digits.data(), static_cast<std::size_t>(write_digits(digits.data(), number) - digits.data()));
}

/// A NULL is written as an empty value, which it is in a record whose field allows no NULL.
void append_copy_entry(std::string& out, const DataType& type, const Vector& vector, std::size_t row) {
  const bool is_null = vector.is_null(row);
  if (type.is_text()) return postgres::append_copy_text(out, is_null ? std::string_view() : vector.values<Text>()[row].view());
  const Int128 number = is_null ? 0 : vector.integer(row);
  if (type.id == TypeId::Decimal) return append_decimal(out, {number, type.scale});
  if (!type.is_timestamp()) return append_copy_integer(out, static_cast<std::int64_t>(number));
  const EventTime time{static_cast<std::int64_t>(number)};
  postgres::append_copy_value(out, value_type<EventTime>(), &time);
}

}  // namespace

CopyFields::CopyFields(const Fields& fields)
    : fields_(fields), others_(std::make_shared<RowLayout>(without_copy_fast_path(fields))), records_(others_) {}

void CopyFields::bind(const Vectors& columns, std::size_t size) {
  columns_ = &columns;
  Vectors others;
  for (std::size_t i = 0; i < fields_.size(); ++i) {
    if (!has_copy_fast_path(fields_[i].type)) others.push_back(columns[i]);
  }
  if (!others.empty()) records_.assign(others, size);
}

void CopyFields::append(std::string& out, std::size_t row) const {
  const ValuePart* other = others_->record().parts.data();
  for (std::size_t i = 0; i < fields_.size(); ++i) {
    if (i > 0) out += '\t';
    const DataType& type = fields_[i].type;
    const Vector& vector = *(*columns_)[i];
    if (!has_copy_fast_path(type)) {
      postgres::append_copy_value(out, *other->type, other->of(records_.at(row)));
      ++other;
    } else if (type.nullable && vector.is_null(row)) {
      out += "\\N";
    } else {
      append_copy_entry(out, type, vector, row);
    }
  }
}

}  // namespace weir::rows
