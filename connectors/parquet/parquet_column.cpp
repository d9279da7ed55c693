#include <weir/parquet/parquet_column.hpp>

#include <array>
#include <charconv>

#include <weir/base/hex.hpp>

namespace weir {

std::string type_name(const ParquetField& field) {
  constexpr std::array kNames{"boolean", "",       "",       "date",   "time", "timestamp", "float",
                              "double",  "string", "binary", "struct", "list", "map"};
  if (field.type == ParquetType::Integer) return (field.is_signed ? "int" : "uint") + std::to_string(field.bits);
  return field.type == ParquetType::Decimal ? to_text(field.digits) : kNames.at(static_cast<std::size_t>(field.type));
}

std::string sql_type_name(const ParquetField& field) {
  constexpr std::array kNames{"BOOLEAN", "", "", "DATE", "TIME(3)", "", "FLOAT", "DOUBLE", "STRING", "BYTES", "ROW", "ARRAY", "MAP"};
  const int bits = field.is_signed ? field.bits : 2 * field.bits;
  switch (field.type) {
    case ParquetType::Integer:
      return bits == 8 ? "TINYINT" : bits == 16 ? "SMALLINT" : bits == 32 ? "INT" : bits == 64 ? "BIGINT" : "DECIMAL(20, 0)";
    case ParquetType::Decimal: return "DECIMAL(" + std::to_string(field.digits.precision) + ", " + std::to_string(field.digits.scale) + ")";
    case ParquetType::Timestamp:
      return std::string(field.is_utc ? "TIMESTAMP_LTZ" : "TIMESTAMP") + (field.unit_ns == 1                       ? "(9)"
                                                                          : field.unit_ns == ParquetField::kMicros ? "(6)"
                                                                                                                   : "(3)");
    default: return kNames.at(static_cast<std::size_t>(field.type));
  }
}

double nearest_double(Scaled number) {
  std::string digits;
  append_decimal(digits, number);
  double nearest = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), nearest);
  return nearest;
}

std::string uuid_text(std::string_view bytes) {
  std::string text = hex_text(bytes);
  for (const std::size_t place : {8U, 13U, 18U, 23U}) text.insert(place, 1, '-');
  return text;
}

ParquetColumn::ParquetColumn(const ParquetField& field) : children(field.children.begin(), field.children.end()) {}

void ParquetColumn::add_null(const ParquetField& field) {
  nulls.push_back(1);
  switch (field.type) {
    case ParquetType::Float:
    case ParquetType::Double: return reals.push_back(0);
    case ParquetType::Text:
    case ParquetType::Bytes:
    case ParquetType::List:
    case ParquetType::Map: return ends.push_back(begin_of(ends.size()));
    case ParquetType::Struct:
      for (std::size_t i = 0; i < children.size(); ++i) children[i].add_null(field.children[i]);
      return;
    default: integers.push_back(0);
  }
}

void ParquetColumn::add(const ParquetColumn& from, std::size_t row) {
  nulls.push_back(from.nulls[row]);
  if (!from.integers.empty()) return integers.push_back(from.integers[row]);
  if (!from.reals.empty()) return reals.push_back(from.reals[row]);
  if (children.empty()) return add_text(from.text(row));
  if (from.ends.empty()) {
    for (std::size_t i = 0; i < children.size(); ++i) children[i].add(from.children[i], row);
    return;
  }
  for (std::size_t element = from.begin_of(row); element < from.ends[row]; ++element) children[0].add(from.children[0], element);
  ends.push_back(children[0].size());
}

std::size_t ParquetColumn::held_bytes() const {
  std::size_t held = sizeof(*this) + nulls.capacity() + bytes.capacity() + integers.capacity() * sizeof(Int128) +
                     reals.capacity() * sizeof(double) + ends.capacity() * sizeof(std::size_t);
  for (const ParquetColumn& child : children) held += child.held_bytes();
  return held;
}

Int128 in_unit(Int128 count, std::int64_t from_ns, std::int64_t to_ns) {
  if (from_ns >= to_ns) return from_ns == to_ns ? count : count * (from_ns / to_ns);
  const std::int64_t ratio = to_ns / from_ns;
  return (count < 0 ? count - (ratio - 1) : count) / ratio;
}

void change_unit(std::span<Int128> counts, std::int64_t from_ns, std::int64_t to_ns) {
  if (from_ns == to_ns) return;
  if (from_ns > to_ns) {
    for (const std::int64_t ratio = from_ns / to_ns; Int128& count : counts) count *= ratio;
    return;
  }
  for (const std::int64_t ratio = to_ns / from_ns; Int128& count : counts) {
    const auto narrow = static_cast<std::int64_t>(count);  // dividing 128 bits takes a call
    count = narrow == count ? narrow / ratio - (narrow % ratio < 0 ? 1 : 0) : in_unit(count, from_ns, to_ns);
  }
}

}  // namespace weir
