// The type of a column whose rows are told at run time: SQL's types, as Flink has them. A type says what values mean; its Storage says
// how they lie in a Vector. Values.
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
/// The most digits of a second that a timestamp in milliseconds has.
inline constexpr int kMillisPrecision = 3;

struct Field;
using Fields = std::vector<Field>;

struct DataType {
  TypeId id = TypeId::Null;
  bool nullable = true;
  int precision = 0;  // digits of a decimal, or of a second; the length of a text or of bytes
  int scale = 0;      // of a decimal
  Fields fields;      // of a ROW; a list has one, its element

  /// With the precision that SQL gives the bare word: STRING, DECIMAL(10, 0), TIMESTAMP(6), TIME(0). Not for nested types.
  static DataType of(TypeId id);
  static DataType of(TypeId id, int precision, int scale = 0);
  static DataType row(Fields fields);
  static DataType array(DataType element);
  static DataType map(DataType key, DataType value);
  static DataType multiset(DataType element);

  DataType or_null() const;
  DataType not_null() const;

  Storage storage() const;
  /// What the child of a list holds: see the table above.
  const DataType& element() const;
  /// Of a MAP or a MULTISET.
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

/// Whether two types differ in nothing but where NULL is allowed and what fields are called.
bool same_values(const DataType& a, const DataType& b);

/// As Flink's TYPEOF says it: "DECIMAL(7, 2) NOT NULL", "ROW<`a` INT, `b` ARRAY<STRING>>".
std::string to_text(const DataType& type);

}  // namespace weir::rows
