#include <weir/rows/data_type.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/check.hpp>

namespace weir::rows {
namespace {

DataType list_of(TypeId id, DataType element) { return {.id = id, .fields = {{"element", std::move(element)}}}; }

DataType entry_of(DataType key, DataType value) { return DataType::row({{"key", std::move(key)}, {"value", std::move(value)}}).not_null(); }

std::string with_precision(const std::string& word, const DataType& type) { return word + "(" + std::to_string(type.precision) + ")"; }

std::string text_of_fields(const Fields& fields) {
  std::string text;
  for (const Field& field : fields) {
    text += text.empty() ? "`" : ", `";
    for (const char c : field.name) text.append(c == '`' ? 2 : 1, c);
    text += "` " + to_text(field.type);
  }
  return text;
}

std::string text_of_values(const DataType& type) {
  switch (type.id) {
    case TypeId::Null: return "NULL";
    case TypeId::Boolean: return "BOOLEAN";
    case TypeId::TinyInt: return "TINYINT";
    case TypeId::SmallInt: return "SMALLINT";
    case TypeId::Int: return "INT";
    case TypeId::BigInt: return "BIGINT";
    case TypeId::Decimal: return "DECIMAL(" + std::to_string(type.precision) + ", " + std::to_string(type.scale) + ")";
    case TypeId::Float: return "FLOAT";
    case TypeId::Double: return "DOUBLE";
    case TypeId::Char: return with_precision("CHAR", type);
    case TypeId::VarChar: return type.precision == kAnyLength ? "STRING" : with_precision("VARCHAR", type);
    case TypeId::Bytes: return type.precision == kAnyLength ? "BYTES" : with_precision("VARBINARY", type);
    case TypeId::Date: return "DATE";
    case TypeId::Time: return with_precision("TIME", type);
    case TypeId::Timestamp: return with_precision("TIMESTAMP", type);
    case TypeId::TimestampLtz: return with_precision("TIMESTAMP_LTZ", type);
    case TypeId::IntervalMonths: return "INTERVAL MONTH";
    case TypeId::IntervalMillis: return "INTERVAL SECOND(3)";
    case TypeId::Row: return "ROW<" + text_of_fields(type.fields) + ">";
    case TypeId::Array: return "ARRAY<" + to_text(type.element()) + ">";
    case TypeId::Map: return "MAP<" + to_text(type.key()) + ", " + to_text(type.value()) + ">";
    case TypeId::Multiset: return "MULTISET<" + to_text(type.key()) + ">";
  }
  return {};
}

}  // namespace

DataType DataType::of(TypeId id) {
  switch (id) {
    case TypeId::Decimal: return of(id, 10);
    case TypeId::Char: return of(id, 1);
    case TypeId::VarChar:
    case TypeId::Bytes: return of(id, kAnyLength);
    case TypeId::Timestamp:
    case TypeId::TimestampLtz: return of(id, 6);
    default: return of(id, 0);
  }
}

DataType DataType::of(TypeId id, int precision, int scale) { return {.id = id, .precision = precision, .scale = scale, .fields = {}}; }
DataType DataType::row(Fields fields) { return {.id = TypeId::Row, .fields = std::move(fields)}; }
DataType DataType::array(DataType element) { return list_of(TypeId::Array, std::move(element)); }
DataType DataType::map(DataType key, DataType value) { return list_of(TypeId::Map, entry_of(std::move(key), std::move(value))); }
DataType DataType::multiset(DataType element) {
  return list_of(TypeId::Multiset, entry_of(std::move(element), of(TypeId::Int).not_null()));
}

DataType DataType::or_null() const {
  DataType type = *this;
  type.nullable = true;
  return type;
}

DataType DataType::not_null() const {
  DataType type = *this;
  type.nullable = false;
  return type;
}

Storage DataType::storage() const {
  switch (id) {
    case TypeId::Null:
    case TypeId::Boolean: return Storage::Bool;
    case TypeId::TinyInt:
    case TypeId::SmallInt:
    case TypeId::Int:
    case TypeId::Date:
    case TypeId::Time:
    case TypeId::IntervalMonths: return Storage::Int32;
    case TypeId::BigInt:
    case TypeId::IntervalMillis: return Storage::Int64;
    case TypeId::Decimal: return precision <= kMaxShortPrecision ? Storage::Int64 : Storage::Int128;
    case TypeId::Timestamp:
    case TypeId::TimestampLtz: return precision <= kMillisPrecision ? Storage::Int64 : Storage::Int128;
    case TypeId::Float: return Storage::Float;
    case TypeId::Double: return Storage::Double;
    case TypeId::Char:
    case TypeId::VarChar:
    case TypeId::Bytes: return Storage::Text;
    case TypeId::Row: return Storage::Row;
    default: return Storage::List;
  }
}

const DataType& DataType::element() const {
  WEIR_CHECK(storage() == Storage::List, "element type requested of a type that is not a list:", static_cast<int>(id));
  return fields.front().type;
}

const DataType& DataType::key() const { return element().fields.at(0).type; }
const DataType& DataType::value() const { return element().fields.at(1).type; }

bool operator==(const DataType& a, const DataType& b) {
  return a.id == b.id && a.nullable == b.nullable && a.precision == b.precision && a.scale == b.scale && a.fields == b.fields;
}

bool same_values(const DataType& a, const DataType& b) {
  if (&a == &b) return true;
  return a.id == b.id && a.precision == b.precision && a.scale == b.scale &&
         std::ranges::equal(a.fields, b.fields, same_values, &Field::type, &Field::type);
}

std::string to_text(const DataType& type) { return text_of_values(type) + (type.nullable ? "" : " NOT NULL"); }

}  // namespace weir::rows
