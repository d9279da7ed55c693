#include <weir/sql/postgres_types.hpp>
#include <weir/sql/type_names.hpp>

#include <algorithm>
#include <array>
#include <set>
#include <utility>

namespace weir::sql {
namespace {

using rows::DataType;
using rows::TypeId;

/// A type without children, with the default and the range of its parameter.
struct PlainType {
  std::string_view name;
  TypeId id;
  int unspecified = 0;
  int least = 0;
  int most = 0;  // 0: it takes no number
};

constexpr int kMostDigits = 38;
constexpr int kMostDigitsOfSecond = 9;

constexpr std::array<PlainType, 21> kPlainTypes = {{
    {"NULL", TypeId::Null},
    {"BOOLEAN", TypeId::Boolean},
    {"TINYINT", TypeId::TinyInt},
    {"SMALLINT", TypeId::SmallInt},
    {"INT", TypeId::Int},
    {"BIGINT", TypeId::BigInt},
    {"FLOAT", TypeId::Float},
    {"DOUBLE", TypeId::Double},
    {"DECIMAL", TypeId::Decimal, 10, 1, kMostDigits},
    {"CHAR", TypeId::Char, 1, 1, rows::kAnyLength},
    {"STRING", TypeId::VarChar, rows::kAnyLength},
    {"VARCHAR", TypeId::VarChar, rows::kAnyLength, 1, rows::kAnyLength},
    {"BYTES", TypeId::Bytes, rows::kAnyLength},
    {"VARBINARY", TypeId::Bytes, rows::kAnyLength, 1, rows::kAnyLength},
    {"BINARY", TypeId::Bytes, 1, 1, rows::kAnyLength},
    {"DATE", TypeId::Date},
    {"TIME", TypeId::Time, 0, 0, kMostDigitsOfSecond},
    {"TIMESTAMP", TypeId::Timestamp, 6, 0, kMostDigitsOfSecond},
    {"TIMESTAMP_LTZ", TypeId::TimestampLtz, 6, 0, kMostDigitsOfSecond},
    {"INTERVAL MONTH", TypeId::IntervalMonths},
    {"INTERVAL SECOND", TypeId::IntervalMillis},
}};

int number_in_range(const syntax::TypeName& name, std::size_t index, int least, int most) {
  const std::int64_t number = name.numbers[index];
  if (number >= least && number <= most) return static_cast<int>(number);
  const std::string what = index == 1 ? "scale" : most == rows::kAnyLength ? "length" : "precision";
  throw SqlError(name.location, "the " + what + " of " + name.name + " must be from " + std::to_string(least) + " to " +
                                    std::to_string(most) + ", not " + std::to_string(number));
}

DataType plain_type_of(const syntax::TypeName& name) {
  if (const std::optional<Oid> tagged = postgres_type_named(name.name)) return data_type_of(*tagged);
  const PlainType& plain = *std::ranges::find(kPlainTypes, name.name, &PlainType::name);
  const std::size_t most_numbers = plain.id == TypeId::Decimal ? 2 : plain.most > 0 ? 1 : 0;
  if (name.numbers.size() > most_numbers) {
    constexpr std::array<const char*, 3> kCounts = {"no number", "one number", "two numbers"};
    throw SqlError(sqlstate::kUndefinedFunction, name.location, name.name + " takes " + kCounts[most_numbers] + " in parentheses");
  }
  if (most_numbers == 0) return DataType::of(plain.id);
  const int precision = name.numbers.empty() ? plain.unspecified : number_in_range(name, 0, plain.least, plain.most);
  if (plain.id == TypeId::Time) return DataType::of(plain.id, std::min(precision, rows::kMillisPrecision));
  return DataType::of(plain.id, precision, name.numbers.size() < 2 ? 0 : number_in_range(name, 1, 0, precision));
}

DataType nullable_type_of(const syntax::TypeName& name) {
  if (name.name == "ARRAY") return DataType::array(type_of(name.children[0]));
  if (name.name == "MULTISET") return DataType::multiset(type_of(name.children[0]));
  if (name.name == "MAP") return DataType::map(type_of(name.children[0]), type_of(name.children[1]));
  if (name.name != "ROW") return plain_type_of(name);
  constexpr std::size_t kMostRowFields = 10'000;  // each use of a field searches them by name
  if (name.fields.size() > kMostRowFields)
    throw SqlError(name.fields[kMostRowFields].location, "a ROW can have at most " + std::to_string(kMostRowFields) + " fields");
  rows::Fields fields;
  std::set<std::string_view> taken;
  for (std::size_t i = 0; i < name.fields.size(); ++i) {
    const syntax::Name& field = name.fields[i];
    if (!taken.insert(field.text).second) throw SqlError(field.location, "the ROW already has a field '" + field.text + "'");
    fields.push_back({field.text, type_of(name.children[i])});
  }
  return DataType::row(std::move(fields));
}

}  // namespace

DataType type_of(const syntax::TypeName& name) {
  DataType type = nullable_type_of(name);
  type.nullable = !name.not_null;
  return type;
}

syntax::TypeName name_of_type(const DataType& type, const Location& location) {
  syntax::TypeName name{.location = location, .not_null = !type.nullable};
  if (type.id == TypeId::Row) {
    name.name = "ROW";
    for (const rows::Field& field : type.fields) {
      name.fields.push_back({field.name, location});
      name.children.push_back(name_of_type(field.type, location));
    }
  } else if (type.is_nested()) {
    name.name = type.id == TypeId::Array ? "ARRAY" : type.id == TypeId::Map ? "MAP" : "MULTISET";
    name.children.push_back(name_of_type(type.id == TypeId::Array ? type.element() : type.key(), location));
    if (type.id == TypeId::Map) name.children.push_back(name_of_type(type.value(), location));
  } else {
    const auto fits = [&](const PlainType& plain) {
      return plain.id == type.id && (plain.most > 0 || plain.unspecified == 0 || plain.unspecified == type.precision);
    };
    const PlainType& plain = *std::ranges::find_if(kPlainTypes, fits);
    name.name = plain.name;
    if (plain.most > 0) name.numbers.push_back(std::max(type.precision, plain.least));
    if (type.id == TypeId::Decimal) name.numbers.push_back(type.scale);
  }
  return name;
}

}  // namespace weir::sql
