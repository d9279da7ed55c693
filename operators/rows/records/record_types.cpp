#include <weir/rows/record_types.hpp>

namespace weir::rows {

DataType scalar_type_of(Kind kind, DecimalType digits) {
  const auto of = [](auto... arguments) { return DataType::of(arguments...).not_null(); };
  switch (kind) {
    case Kind::Bool: return of(TypeId::Boolean);
    case Kind::Int8: return of(TypeId::TinyInt);
    case Kind::UInt8:
    case Kind::Int16: return of(TypeId::SmallInt);
    case Kind::UInt16:
    case Kind::Int32: return of(TypeId::Int);
    case Kind::UInt32:
    case Kind::Int64: return of(TypeId::BigInt);
    case Kind::UInt64: return of(TypeId::Decimal, 20);
    case Kind::Float32: return of(TypeId::Float);
    case Kind::Float64: return of(TypeId::Double);
    case Kind::Decimal64:
    case Kind::Decimal128: return of(TypeId::Decimal, digits.precision, digits.scale);
    case Kind::Date: return of(TypeId::Date);
    case Kind::TimeOfDay: return of(TypeId::Time, kMillisPrecision);
    case Kind::Time: return of(TypeId::Timestamp, kMillisPrecision);
    case Kind::Timestamp: return of(TypeId::Timestamp, 9);
    case Kind::Duration: return of(TypeId::IntervalMillis);
    default: return of(TypeId::VarChar);
  }
}

bool is_byte_vector(const ValueType& type) {
  return type.kind == Kind::List && type.element->kind == Kind::UInt8 && type.element->symbols.empty();
}

DataType sql_type_of(const ValueType& type) {
  switch (type.kind) {
    case Kind::Optional: return type.is_required ? sql_type_of(*type.element) : sql_type_of(*type.element).or_null();
    case Kind::List: return (is_byte_vector(type) ? DataType::of(TypeId::Bytes) : DataType::array(sql_type_of(*type.element))).not_null();
    case Kind::Map: return DataType::map(sql_type_of(*type.element->parts[0].type), sql_type_of(*type.element->parts[1].type)).not_null();
    case Kind::Record:
    case Kind::Tuple: return DataType::row(columns_of_record(type)).not_null();
    default: return scalar_type_of(type.symbols.empty() ? type.kind : Kind::Text, type.digits);
  }
}

std::vector<ValuePart> column_parts(const ValueType& type) {
  return type.kind == Kind::Record || type.kind == Kind::Tuple ? type.parts : std::vector<ValuePart>{{{}, 0, &type}};
}

Fields columns_of_record(const ValueType& type) {
  Fields fields;
  for (const ValuePart& part : column_parts(type))
    fields.push_back({part.name.empty() ? "f" + std::to_string(fields.size()) : std::string(part.name), sql_type_of(*part.type)});
  return fields;
}

std::optional<Storage> same_storage(const ValueType& type) {
  if (!type.symbols.empty()) return std::nullopt;
  switch (type.kind) {
    case Kind::Bool: return Storage::Bool;
    case Kind::Date:
    case Kind::Int32: return Storage::Int32;
    case Kind::Time:
    case Kind::Duration:
    case Kind::Decimal64:
    case Kind::Int64: return Storage::Int64;
    case Kind::Float32: return Storage::Float;
    case Kind::Float64: return Storage::Double;
    case Kind::Text: return type.is_string ? std::nullopt : std::optional(Storage::Text);
    default: return std::nullopt;
  }
}

}  // namespace weir::rows
