// The type of a column of dynamically typed rows: the SQL types as Flink defines them. A type gives values their meaning, and its Storage
// gives their physical representation in a Vector. Value types.
//
//   type                                  storage   an entry is
//   BOOLEAN, and the type of NULL         Bool      0 or 1
//   TINYINT, SMALLINT, INT                Int32     within the type's range
//   DATE; TIME; INTERVAL YEAR TO MONTH    Int32     days since 1970; milliseconds since midnight; months
//   BIGINT; INTERVAL DAY TO SECOND        Int64     the number; milliseconds
//   DECIMAL(p, s)                         Int64, from p = 19 on Int128     units of 10^-s
//   TIMESTAMP(p), TIMESTAMP_LTZ(p)        Int64, from p = 4 on Int128      milliseconds since 1970; in Int128, nanoseconds
//   FLOAT; DOUBLE                         Float; Double
//   CHAR, VARCHAR; BYTES                  Text      UTF-8; any bytes
//   ROW                                   Row       a child for each field
//   ARRAY; MAP; MULTISET                  List      elements; ROW<key, value>; ROW<key, value INT> with the count
#pragma once

#include <cstdint>
#include <limits>
#include <string>
#include <vector>

#include <weir/base/mapped.hpp>
#include <weir/record/decimal_units.hpp>

namespace weir::rows {

enum class TypeId : std::uint8_t {
  Null,
  Boolean,
  TinyInt,
  SmallInt,
  Int,
  BigInt,
  Decimal,
  Float,
  Double,
  Char,
  VarChar,
  Bytes,
  Date,
  Time,
  Timestamp,
  TimestampLtz,
  IntervalMonths,
  IntervalMillis,
  Row,
  Array,
  Map,
  Multiset,
};

enum class Storage : std::uint8_t { Bool, Int32, Int64, Int128, Float, Double, Text, Row, List };

/// The length of STRING and BYTES.
inline constexpr int kAnyLength = std::numeric_limits<int>::max();
/// The largest precision for which a timestamp is stored in milliseconds.
inline constexpr int kMillisPrecision = 3;

struct Field;
using Fields = std::vector<Field>;

struct DataType {
  TypeId id = TypeId::Null;
  bool nullable = true;
  int precision = 0;  // the digits of a decimal, the fractional digits of a time, or the length of a string or of bytes
  int scale = 0;      // for a decimal
  Fields fields;      // the fields of a ROW; a list has one, its element

  /// Uses SQL's default precision: STRING, DECIMAL(10, 0), TIMESTAMP(6), TIME(0). Not for nested types.
  static DataType of(TypeId id);
  static DataType of(TypeId id, int precision, int scale = 0);
  static DataType row(Fields fields);
  static DataType array(DataType element);
  static DataType map(DataType key, DataType value);
  static DataType multiset(DataType element);

  DataType or_null() const;
  DataType not_null() const;

  Storage storage() const;
  /// The type of a list's child vector; see the table above.
  const DataType& element() const;
  /// For a MAP or a MULTISET.
  const DataType& key() const;
  const DataType& value() const;
  DecimalType digits() const { return {precision, scale}; }

  bool is_integer() const { return id >= TypeId::TinyInt && id <= TypeId::BigInt; }
  bool is_exact() const { return is_integer() || id == TypeId::Decimal; }
  bool is_real() const { return id == TypeId::Float || id == TypeId::Double; }
  bool is_number() const { return is_exact() || is_real(); }
  bool is_text() const { return id == TypeId::Char || id == TypeId::VarChar; }
  bool is_timestamp() const { return id == TypeId::Timestamp || id == TypeId::TimestampLtz; }
  bool is_interval() const { return id == TypeId::IntervalMonths || id == TypeId::IntervalMillis; }
  bool is_nested() const { return id >= TypeId::Row; }

  friend bool operator==(const DataType& a, const DataType& b);
};

struct Field {
  std::string name;
  DataType type;

  friend bool operator==(const Field&, const Field&) = default;
};

/// Returns true if two types differ only in nullability and field names.
bool same_values(const DataType& a, const DataType& b);

/// Formats a type as Flink's TYPEOF does: "DECIMAL(7, 2) NOT NULL", "ROW<`a` INT, `b` ARRAY<STRING>>".
std::string to_text(const DataType& type);

}  // namespace weir::rows
