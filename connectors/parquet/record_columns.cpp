#include <weir/parquet/record_columns.hpp>

#include <bit>

#include <weir/connectors/format.hpp>
#include <weir/connectors/number_kinds.hpp>
#include <weir/record/logical_value.hpp>

namespace weir {
namespace {

static_assert(std::endian::native == std::endian::little);

bool holds_bytes(const ValueType& type) { return type.kind == Kind::List && type.element->kind == Kind::UInt8 && !type.element->is_enum; }

ParquetType parquet_type(const ValueType& type) {
  switch (type.kind) {
    case Kind::Bool: return ParquetType::Boolean;
    case Kind::Float32: return ParquetType::Float;
    case Kind::Float64: return ParquetType::Double;
    case Kind::Text: return ParquetType::Text;
    case Kind::Time:
    case Kind::Timestamp: return ParquetType::Timestamp;
    case Kind::Date: return ParquetType::Date;
    case Kind::TimeOfDay: return ParquetType::Time;
    case Kind::Decimal64:
    case Kind::Decimal128: return ParquetType::Decimal;
    case Kind::List: return holds_bytes(type) ? ParquetType::Bytes : ParquetType::List;
    case Kind::Map: return ParquetType::Map;
    case Kind::Record:
    case Kind::Tuple: return ParquetType::Struct;
    default: return type.symbols.empty() ? ParquetType::Integer : ParquetType::Text;
  }
}

ParquetField parquet_field(const std::string& name, const ValueType& type) {
  if (type.is_required) return parquet_field(name, *type.element);
  if (type.kind == Kind::Optional) {
    ParquetField field = parquet_field(name, *type.element);
    if (std::exchange(field.nullable, true)) throw PermanentFailure("Parquet cannot hold '" + name + "', an optional of an optional");
    return field;
  }
  ParquetField field{.name = name, .type = parquet_type(type), .digits = type.digits};
  if (field.type == ParquetType::Integer) {
    field.bits = 8 * static_cast<int>(width_of(type.kind));
    field.is_signed = type.kind < Kind::UInt8 || type.kind > Kind::UInt64;
  }
  if (type.kind == Kind::Timestamp || type.kind == Kind::TimeOfDay) field.unit_ns = 1;
  for (const ValuePart& part : type.parts)
    field.children.push_back(
        parquet_field(part.name.empty() ? "_" + std::to_string(field.children.size()) : std::string(part.name), *part.type));
  if (field.type == ParquetType::List) field.children = {parquet_field("element", *type.element)};
  if (field.type == ParquetType::Map) {
    const std::vector<ValuePart>& sides = type.element->parts;
    field.children.push_back({.children = {parquet_field("key", *sides[0].type), parquet_field("value", *sides[1].type)}});
    field.children[0].children[0].nullable = false;
  }
  return field;
}

Int128 integer_in(const ValueType& type, const void* value) {
  switch (type.kind) {
    case Kind::Date: return load<std::int32_t>(value);
    case Kind::Bool: return load<std::uint8_t>(value);
    case Kind::Decimal128: return load_decimal(type, value).units;
    case Kind::Timestamp: return static_cast<const Timestamp*>(value)->nanos();
    default: return visit_integer(type.kind, [&]<class Integer>(Integer) { return Int128{load<Integer>(value)}; });
  }
}

std::string_view text_in(const ValueType& type, const void* value) {
  if (type.kind == Kind::Text) return type.text(value);
  if (const auto symbol = symbol_of(type, value)) return *symbol;
  throw PermanentFailure(std::string(type.enum_name) + " has no symbol for " +
                         std::to_string(static_cast<std::int64_t>(integer_in(type, value))));
}

void load_elements(const ParquetColumn& column, std::size_t row, const ValueType& type, void* container) {
  type.clear(container);
  for (std::size_t index = column.begin_of(row); index < column.ends[row]; ++index) {
    type.add(container, [&](void* element) {
      if (holds_bytes(type)) store(element, column.bytes[index]);
      else load_value(column.children[0], index, *type.element, element);
      return true;
    });
  }
}

}  // namespace

ParquetField parquet_schema(const ValueType& record) {
  if (record.parts.empty()) throw PermanentFailure("the rows of a Parquet file must be records with fields; use a struct with WEIR_RECORD");
  return parquet_field("", record);
}

void add_value(ParquetColumn& column, const ParquetField& field, const ValueType& type, const void* value) {
  if (type.kind == Kind::Optional) {
    const std::size_t before = column.size();
    type.each(value, [&](const void* element) { add_value(column, field, *type.element, element); });
    if (column.size() == before) column.add_null(field);
    return;
  }
  column.nulls.push_back(0);
  switch (field.type) {
    case ParquetType::Float: return column.reals.push_back(load<float>(value));
    case ParquetType::Double: return column.reals.push_back(load<double>(value));
    case ParquetType::Text: return column.add_text(text_in(type, value));
    case ParquetType::Bytes:
      type.each(value, [&](const void* byte) { column.bytes += load<char>(byte); });
      return column.ends.push_back(column.bytes.size());
    case ParquetType::Struct:
      for (std::size_t i = 0; i < type.parts.size(); ++i)
        add_value(column.children[i], field.children[i], *type.parts[i].type, type.parts[i].of(value));
      return;
    case ParquetType::List:
    case ParquetType::Map:
      type.each(value, [&](const void* element) { add_value(column.children[0], field.children[0], *type.element, element); });
      return column.ends.push_back(column.children[0].size());
    default: column.integers.push_back(integer_in(type, value));
  }
}

void load_value(const ParquetColumn& column, std::size_t row, const ValueType& type, void* value) {
  switch (type.kind) {
    case Kind::Optional:
      if (column.nulls[row] != 0) return type.clear(value);
      type.add(value, [&](void* element) {
        load_value(column, row, *type.element, element);
        return true;
      });
      return;
    case Kind::Record:
    case Kind::Tuple:
      for (std::size_t i = 0; i < type.parts.size(); ++i) load_value(column.children[i], row, *type.parts[i].type, type.parts[i].of(value));
      return;
    case Kind::List:
    case Kind::Map: return load_elements(column, row, type, value);
    case Kind::Float32: return store(value, static_cast<float>(column.reals[row]));
    case Kind::Float64: return store(value, column.reals[row]);
    case Kind::Text: return type.set_text(value, column.text(row));
    case Kind::Decimal128: return store_decimal(type, value, column.integers[row]);
    case Kind::Timestamp: *static_cast<Timestamp*>(value) = Timestamp::from_nanos(column.integers[row]); return;
    default: break;
  }
  if (type.symbols.empty()) std::memcpy(value, &column.integers[row], width_of(type.kind));
  else if (!parse_symbol(column.text(row), type, value))
    throw PermanentFailure(std::string(type.enum_name) + " has no symbol " + quoted_excerpt(column.text(row)));
}

}  // namespace weir
