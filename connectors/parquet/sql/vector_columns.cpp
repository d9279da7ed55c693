#include <weir/parquet_tables/vector_columns.hpp>

#include <algorithm>

#include <weir/tables/read_columns.hpp>

namespace weir::rows {
namespace {

/// The unit in which Parquet's columns have a timestamp. Microseconds, where they will do, spare INT96 a second decoding.
std::int64_t column_unit(const DataType& type) {
  constexpr int kMicrosPrecision = 6;
  return type.precision <= kMillisPrecision ? ParquetField::kMillis : type.precision <= kMicrosPrecision ? ParquetField::kMicros : 1;
}

std::int64_t vector_unit(Storage storage) { return storage == Storage::Int128 ? 1 : ParquetField::kMillis; }

ParquetType parquet_type(const DataType& type, const std::string& column) {
  if (type.is_integer()) return ParquetType::Integer;
  if (type.is_text()) return ParquetType::Text;
  if (type.is_timestamp()) return ParquetType::Timestamp;
  switch (type.id) {
    case TypeId::Boolean: return ParquetType::Boolean;
    case TypeId::Decimal: return ParquetType::Decimal;
    case TypeId::Float: return ParquetType::Float;
    case TypeId::Double: return ParquetType::Double;
    case TypeId::Bytes: return ParquetType::Bytes;
    case TypeId::Date: return ParquetType::Date;
    case TypeId::Time: return ParquetType::Time;
    case TypeId::Row: return ParquetType::Struct;
    case TypeId::Array: return ParquetType::List;
    case TypeId::Map:
    case TypeId::Multiset: return ParquetType::Map;
    default: throw TableError({.column = column}, "Parquet has no type for " + to_text(type.or_null()));
  }
}

ParquetField parquet_field(const std::string& name, const DataType& type, const std::string& column) {
  ParquetField field{.name = name, .type = parquet_type(type, column), .nullable = type.nullable, .is_utc = type.id != TypeId::Timestamp};
  if (type.is_integer()) field.bits = 8 << (static_cast<int>(type.id) - static_cast<int>(TypeId::TinyInt));
  if (type.id == TypeId::Decimal) field.digits = type.digits();
  if (type.is_timestamp()) field.unit_ns = column_unit(type);
  if (field.type == ParquetType::Map) {
    field.children.push_back(
        {.children = {parquet_field("key", type.key().not_null(), column), parquet_field("value", type.value(), column)}});
    return field;
  }
  for (const Field& part : type.fields)
    field.children.push_back(parquet_field(type.id == TypeId::Row ? part.name : "element", part.type, column));
  return field;
}

/// Moves a count of `unit_ns` as `shift` moves its milliseconds.
template <class Shift>
Int128 shifted(Int128 count, std::int64_t unit_ns, Shift shift) {
  const auto ms = static_cast<std::int64_t>(in_unit(count, unit_ns, ParquetField::kMillis));
  return count + in_unit(Int128{shift(ms)} - ms, ParquetField::kMillis, unit_ns);
}

template <class Wide>
Vector numbers_from(const std::vector<Wide>& numbers, const DataType& type) {
  Vector vector(type, numbers.size());
  with_entries(vector.storage(), [&]<class T>(std::type_identity<T>) {
    if constexpr (!std::is_same_v<T, Text>)
      std::ranges::transform(numbers, vector.edit<T>().begin(), [](Wide n) { return static_cast<T>(n); });
  });
  return vector;
}

Vector texts_from(const ParquetColumn& column) {
  Vector vector(Storage::Text, column.size());
  const std::string_view bytes = column.bytes;
  Text* text = vector.edit<Text>().data();
  for (std::size_t begin = 0; const std::size_t end : column.ends) {
    const bool is_short = end - begin <= Text::kInside && begin + sizeof(Text) <= bytes.size();
    *text++ = is_short ? Text::inside(&bytes[begin], end - begin) : Text(std::string_view(bytes.data() + begin, end - begin));
    begin = end;
  }
  return vector;
}

Vector timestamps_from(const ParquetColumn& column, const DataType& type, const TimeZone& int96_zone) {
  const std::int64_t unit_ns = column_unit(type);
  std::int64_t precision_ns = 1'000'000'000;
  for (int digit = 0; digit < type.precision; ++digit) precision_ns /= 10;
  std::vector<Int128> counts = column.integers;
  if (column.was_int96 && type.id == TypeId::Timestamp && !int96_zone.is_utc()) {
    ZoneClock clock(int96_zone);
    for (Int128& count : counts) count = shifted(count, unit_ns, [&](std::int64_t ms) { return clock.to_local(ms); });
  }
  change_unit(counts, unit_ns, precision_ns);
  change_unit(counts, precision_ns, vector_unit(type.storage()));
  return numbers_from(counts, type);
}

Vector values_from(const ParquetColumn& column, const DataType& type, const TimeZone& int96_zone) {
  if (type.is_timestamp()) return timestamps_from(column, type, int96_zone);
  if (type.is_nested()) {
    Vectors parts;
    for (const Field& field : type.fields) parts.push_back(share(from_parquet(column.children[parts.size()], field.type, int96_zone)));
    if (type.id == TypeId::Row) return Vector::rows_of(std::move(parts), column.size());
    std::vector<std::uint32_t> ends(column.ends.begin(), column.ends.end());
    const VectorPtr elements = type.id == TypeId::Array ? parts[0] : without_repeated_keys(parts[0], ends);
    return Vector::lists_of(elements, ends);
  }
  if (type.storage() == Storage::Text) return texts_from(column);
  return column.reals.empty() ? numbers_from(column.integers, type) : numbers_from(column.reals, type);
}

}  // namespace

ParquetField parquet_schema(const Fields& fields) {
  ParquetField schema;
  for (const Field& field : fields) schema.children.push_back(parquet_field(field.name, field.type, field.name));
  return schema;
}

ParquetColumn to_parquet(const Vector& vector, const ParquetField& field, const TimeZone& int96_zone) {
  ParquetColumn column(field);
  column.nulls.assign(vector.nulls().begin(), vector.nulls().end());
  column.nulls.resize(vector.size());
  if (field.is_nested()) {
    for (std::size_t i = 0; i < field.children.size(); ++i) column.children[i] = to_parquet(vector.child(i), field.children[i], int96_zone);
    for (std::size_t row = 0; vector.storage() == Storage::List && row < vector.size(); ++row) column.ends.push_back(vector.end_of(row));
    return column;
  }
  with_entries(vector.storage(), [&]<class T>(std::type_identity<T>) {
    const std::span<const T> entries = vector.values<T>();
    if constexpr (std::is_same_v<T, Text>) std::ranges::for_each(entries, [&](const Text& text) { column.add_text(text.view()); });
    else if constexpr (std::is_floating_point_v<T>) column.reals.assign(entries.begin(), entries.end());
    else column.integers.assign(entries.begin(), entries.end());
  });
  if (field.type != ParquetType::Timestamp) return column;
  change_unit(column.integers, vector_unit(vector.storage()), field.unit_ns);
  if (field.is_utc || int96_zone.is_utc()) return column;
  ZoneClock clock(int96_zone);
  for (Int128& count : column.integers) count = shifted(count, field.unit_ns, [&](std::int64_t ms) { return clock.to_instant(ms); });
  return column;
}

Vector from_parquet(const ParquetColumn& column, const DataType& type, const TimeZone& int96_zone) {
  Vector vector = values_from(column, type, int96_zone);
  // The fields of a ROW have its NULLs already.
  if (column.has_nulls()) std::ranges::copy(column.nulls, vector.edit_nulls().begin());
  return vector;
}

}  // namespace weir::rows
