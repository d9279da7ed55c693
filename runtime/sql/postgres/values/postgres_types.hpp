// PostgreSQL's types, and the Weir types that hold their values.
//
// A type that Weir lacks, such as json, oid or interval, is a tagged type: a VARCHAR, a BIGINT or a VARBINARY whose precision is kAnyLength
// minus the type's OID. The engine stores, sorts, groups and joins its values without knowing about it. Tagged types arise only in queries and
// materialized views of the PostgreSQL port. Such a view stores them, so their representation must not change.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include <weir/rows/data_type.hpp>
#include <weir/sql/syntax.hpp>

namespace weir::sql {

using Oid = std::uint32_t;

namespace oids {
inline constexpr Oid kBool = 16, kChar = 18, kInt8 = 20, kInt2 = 21, kInt4 = 23, kRegproc = 24, kText = 25, kOid = 26, kJson = 114;
inline constexpr Oid kFloat8 = 701, kUnknown = 705, kDate = 1082, kTimestamp = 1114, kTimestampTz = 1184, kInterval = 1186, kNumeric = 1700;
inline constexpr Oid kRegclass = 2205, kRegtype = 2206, kUuid = 2950, kJsonb = 3802, kRegnamespace = 4089, kRegrole = 4096;
}  // namespace oids

struct PostgresType {
  Oid oid;
  Oid array_oid;
  std::string_view name;
  std::string_view long_name;
  std::int16_t bytes;  // -1 for variable length
  char category;       // pg_type.typcategory
  rows::TypeId id;
  bool is_tagged = false;
};

std::span<const PostgresType> postgres_types();
/// Returns the type with this OID, or the element type of an array. Null if Weir does not know it.
const PostgresType* find_postgres_type(Oid oid);
/// Accepts lower-case names such as `int4`, `integer`, `_int4` and `integer[]`.
std::optional<Oid> postgres_type_named(std::string_view name);
/// As PostgreSQL's format_type.
std::string postgres_type_text(Oid oid, std::int32_t modifier = -1);

/// These two need an OID that Weir knows. A numeric has 38 digits as a DataType, and no declared digits as a TypeName.
rows::DataType data_type_of(Oid oid);
syntax::TypeName type_name_of(Oid oid);

/// A ROW and an array of arrays are text, and a MAP and a MULTISET are json.
Oid postgres_oid(const rows::DataType& type);
/// Returns true for a tagged type, and for a type that contains one.
bool is_tagged(const rows::DataType& type);
inline bool is_postgres_interval(const rows::DataType& type) { return is_tagged(type) && postgres_oid(type) == oids::kInterval; }
inline bool is_datetime(const rows::DataType& type) {
  return type.is_timestamp() || type.id == rows::TypeId::Date || type.id == rows::TypeId::Time;
}
/// Returns true for regclass and the other OIDs that are displayed as names.
bool is_object_reference(const rows::DataType& type);

/// Which results the port gives where those of Weir 0.17 differ from PostgreSQL's: the setting weir.dialect.
enum class PortDialect : std::uint8_t { Legacy, Postgres };

/// The type of a column as clients see it.
struct PostgresColumnType {
  Oid oid = 0;
  std::int16_t bytes = -1;
  std::int32_t modifier = -1;
};
PostgresColumnType postgres_column_type(const rows::DataType& type, PortDialect dialect);

}  // namespace weir::sql
