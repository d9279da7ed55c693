// Stored bytes outlive the code that wrote them. Every chunk therefore carries the schema it was written
// with, and a reader binds its own schema to that one by field name before it reads a row: fields that the
// writer had and the reader lacks are skipped, fields that only the reader has keep their defaults,
// numbers may have become wider. An integer or a decimal is read as any decimal that holds all its values,
// and an event time as a timestamp. Anything else is refused with the path of the field.
//
//   schema  := kind (precision scale)? name? (field-name schema)*
//   columns := one per scalar, text, optional (presence), list and map (length), in pre-order
#pragma once

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <weir/base/result.hpp>
#include <weir/record/decimal_units.hpp>

namespace weir {

enum class Kind : std::uint8_t {
  Bool,
  Int8,
  Int16,
  Int32,
  Int64,
  UInt8,
  UInt16,
  UInt32,
  UInt64,
  Float32,
  Float64,
  Text,
  Time,
  Optional,
  List,
  Map,
  Record,
  Tuple,
  Duration,  // milliseconds
  // The logical types:
  Decimal64,   // the units of a decimal of up to 18 digits
  Decimal128,  // of up to 38
  Date,        // days, in 4 bytes
  TimeOfDay,   // nanoseconds
  Timestamp,   // milliseconds, then the nanoseconds beyond them, in 8 bytes each
};

constexpr bool is_logical(Kind kind) { return kind >= Kind::Decimal64 && kind <= Kind::Timestamp; }
constexpr bool is_decimal(Kind kind) { return kind == Kind::Decimal64 || kind == Kind::Decimal128; }
constexpr Kind kind_of(DecimalType type) { return type.precision <= kMaxShortPrecision ? Kind::Decimal64 : Kind::Decimal128; }

/// A word for people: "int64", "text", "list".
std::string_view name_of(Kind kind);

/// Bytes of one entry of the kind's own column; 0 for text; Record and Tuple have no column.
std::size_t width_of(Kind kind);

/// The shape of a type: what its columns mean.
struct Schema {
  Kind kind = Kind::Record;
  std::string name;                                    // of a record's type, for messages; of an enum, its symbols (enum_schema.hpp)
  std::vector<std::pair<std::string, Schema>> fields;  // of a record; elements of the others
  DecimalType digits{};                                // of a decimal

  friend bool operator==(const Schema&, const Schema&) = default;
};

/// A part of a schema that is yet to be made.
struct SchemaPart {
  std::string_view name;
  Schema (*make)();
};
/// For codecs: a braced Schema is a lot of code in every program, once for each of its types.
Schema make_schema(Kind kind, std::string_view name, std::initializer_list<SchemaPart> parts);

bool has_column(Kind kind);

/// The number of columns that a value of this schema spreads over.
std::size_t column_count(const Schema& schema);

/// One line, for manifests and messages; parse_schema reads it back.
std::string to_text(const Schema& schema);
Result<Schema> parse_schema(std::string_view text);

struct EnumConversion;

/// Where a reader's column comes from.
struct Binding {
  static constexpr std::int32_t kAbsent = -1;   // not stored: the default
  static constexpr std::int32_t kPresent = -2;  // an optional stored as a plain value: always there

  std::int32_t column = kAbsent;
  Kind stored = Kind::Bool;
  std::uint8_t zeros = 0;  // that the stored units of a decimal lack: the reader's scale less the writer's

  std::shared_ptr<const EnumConversion> conversion{};  // of an enum whose symbols have changed; shared by the copies of the binding
};

/// Binds every column of `reader` to a column of `writer`. Fails on a field whose type cannot be read.
Result<std::vector<Binding>> bind(const Schema& reader, const Schema& writer);

}  // namespace weir
