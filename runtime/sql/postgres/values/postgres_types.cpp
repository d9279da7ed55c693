#include <weir/sql/postgres_types.hpp>

#include <algorithm>

#include <weir/sql/postgres_calls.hpp>
#include <weir/sql/type_names.hpp>

namespace weir::sql {

std::span<const PostgresType> postgres_types() {
  using enum rows::TypeId;
  // The first entry with a TypeId is the one that Weir's type is reported as.
  static constexpr PostgresType kTypes[] = {
      {16, 1000, "bool", "boolean", 1, 'B', Boolean},
      {17, 1001, "bytea", "bytea", -1, 'U', Bytes},
      {20, 1016, "int8", "bigint", 8, 'N', BigInt},
      {21, 1005, "int2", "smallint", 2, 'N', SmallInt},
      {23, 1007, "int4", "integer", 4, 'N', Int},
      {25, 1009, "text", "text", -1, 'S', VarChar},
      {700, 1021, "float4", "real", 4, 'N', Float},
      {701, 1022, "float8", "double precision", 8, 'N', Double},
      {1042, 1014, "bpchar", "character", -1, 'S', VarChar},
      {1043, 1015, "varchar", "character varying", -1, 'S', VarChar},
      {1082, 1182, "date", "date", 4, 'D', Date},
      {1083, 1183, "time", "time without time zone", 8, 'D', Time},
      {1114, 1115, "timestamp", "timestamp without time zone", 8, 'D', Timestamp},
      {1184, 1185, "timestamptz", "timestamp with time zone", 8, 'D', TimestampLtz},
      {1700, 1231, "numeric", "numeric", -1, 'N', Decimal},
      {18, 1002, "char", "\"char\"", 1, 'Z', VarChar, true},
      {19, 1003, "name", "name", 64, 'S', VarChar, true},
      {24, 1008, "regproc", "regproc", 4, 'N', BigInt, true},
      {26, 1028, "oid", "oid", 4, 'N', BigInt, true},
      {114, 199, "json", "json", -1, 'U', VarChar, true},
      {1186, 1187, "interval", "interval", 16, 'T', Bytes, true},
      {2205, 2210, "regclass", "regclass", 4, 'N', BigInt, true},
      {2206, 2211, "regtype", "regtype", 4, 'N', BigInt, true},
      {2950, 2951, "uuid", "uuid", 16, 'U', VarChar, true},
      {3802, 3807, "jsonb", "jsonb", -1, 'U', VarChar, true},
      {4089, 4090, "regnamespace", "regnamespace", 4, 'N', BigInt, true},
      {4096, 4097, "regrole", "regrole", 4, 'N', BigInt, true},
  };
  return kTypes;
}

const PostgresType* find_postgres_type(Oid oid) {
  for (const PostgresType& type : postgres_types()) {
    if (type.oid == oid || type.array_oid == oid) return &type;
  }
  return nullptr;
}

std::optional<Oid> postgres_type_named(std::string_view name) {
  const bool is_array = name.starts_with('_') || name.ends_with("[]");
  if (is_array) name = name.starts_with('_') ? name.substr(1) : name.substr(0, name.size() - 2);
  if (name == "int") name = "int4";
  if (name == "float") name = "float8";
  if (name == "decimal") name = "numeric";
  for (const PostgresType& type : postgres_types()) {
    if (type.name == name || type.long_name == name) return is_array ? type.array_oid : type.oid;
  }
  return std::nullopt;
}

std::string postgres_type_text(Oid oid, std::int32_t modifier) {
  const PostgresType* const type = find_postgres_type(oid);
  if (type == nullptr) return oid == 0 ? "-" : "???";
  std::string text(type->long_name);
  if (modifier >= 0 && type->category == 'D') text.insert(std::min(text.find(' '), text.size()), '(' + std::to_string(modifier) + ')');
  if (modifier >= 4 && type->category == 'S') text += '(' + std::to_string(modifier - 4) + ')';
  if (modifier >= 4 && type->oid == oids::kNumeric)
    text += '(' + std::to_string(modifier >> 16) + ',' + std::to_string((modifier - 4) & 0xffff) + ')';
  return type->oid == oid ? text : text + "[]";
}

rows::DataType data_type_of(Oid oid) {
  const PostgresType& known = *find_postgres_type(oid);
  rows::DataType type = rows::DataType::of(known.id);
  if (known.is_tagged) type.precision = rows::kAnyLength - static_cast<int>(known.oid);
  if (known.id == rows::TypeId::Time) type.precision = rows::kMillisPrecision;
  if (known.id == rows::TypeId::Decimal) type = rows::DataType::of(known.id, kMaxPrecision, kNumericScale);
  return known.oid == oid ? type : rows::DataType::array(type);
}

syntax::TypeName type_name_of(Oid oid) {
  const PostgresType& known = *find_postgres_type(oid);
  if (known.oid != oid) return {.name = "ARRAY", .children = {type_name_of(known.oid)}};
  return {.name = known.is_tagged ? std::string(known.name) : name_of_type(data_type_of(oid), {}).name};
}

bool is_tagged(const rows::DataType& type) {
  if (type.is_nested()) return std::ranges::any_of(type.fields, is_tagged, &rows::Field::type);
  const auto tag = static_cast<Oid>(rows::kAnyLength - type.precision);
  const PostgresType* const known = tag == 0 || tag > oids::kRegrole ? nullptr : find_postgres_type(tag);
  return known != nullptr && known->is_tagged && known->oid == tag && known->id == type.id;
}

Oid postgres_oid(const rows::DataType& type) {
  using enum rows::TypeId;
  if (type.id == Array && type.element().id != Array) return find_postgres_type(postgres_oid(type.element()))->array_oid;
  if (type.is_nested()) return type.id == Map || type.id == Multiset ? oids::kJson : oids::kText;
  if (is_tagged(type)) return static_cast<Oid>(rows::kAnyLength - type.precision);
  if (type.is_interval()) return oids::kInterval;
  const std::span<const PostgresType> types = postgres_types();
  const auto found = std::ranges::find(types, type.id == TinyInt ? SmallInt : type.id, &PostgresType::id);
  return found == types.end() ? oids::kText : found->oid;
}

bool is_object_reference(const rows::DataType& type) { return type.is_integer() && is_tagged(type) && postgres_oid(type) != oids::kOid; }

PostgresColumnType postgres_column_type(const rows::DataType& type, PortDialect dialect) {
  constexpr int kDefaultPrecision = 6;
  const bool is_legacy = dialect == PortDialect::Legacy;
  if (is_legacy && (type.is_nested() || type.is_interval()) && !is_tagged(type)) return {oids::kText};
  PostgresColumnType column{postgres_oid(type)};
  const rows::DataType& scalar = type.id == rows::TypeId::Array ? type.element() : type;
  if (!type.is_nested()) column.bytes = find_postgres_type(column.oid)->bytes;
  if (scalar.id == rows::TypeId::Decimal) column.modifier = (scalar.precision << 16) + scalar.scale + 4;
  if (!is_legacy && (scalar.is_timestamp() || scalar.id == rows::TypeId::Time) && scalar.precision < kDefaultPrecision)
    column.modifier = scalar.precision;
  return column;
}

}  // namespace weir::sql
