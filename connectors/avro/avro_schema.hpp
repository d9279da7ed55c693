// Avro's bytes mean nothing without the schema they were written with. This is such a schema, as far as reading and writing need it. A
// value.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <weir/base/result.hpp>
#include <weir/connectors/avro_encoding.hpp>
#include <weir/registry/field_matching.hpp>
#include <weir/registry/time_types.hpp>

namespace weir {

/// `names`, `days`, `per_ms` and `scale` say in short what other members say in full. The parser sets both; for a type that a program
/// makes or changes for read_avro(), either will do.
struct AvroType {
  enum class Kind : std::uint8_t { Null, Boolean, Int, Long, Float, Double, Bytes, String, Record, Enum, Array, Map, Fixed, Union };
  /// From a logical type, or from the name that Kafka Connect and Debezium give in `connect.name`.
  enum class Meaning : std::uint8_t {
    None,
    Decimal,
    BigDecimal,       // bytes that hold the units as bytes, and the scale as an int
    VariableDecimal,  // Debezium's record of scale and value
    Uuid,             // of Fixed
    Period,           // of Fixed: months, days and milliseconds
  };

  Kind kind = Kind::Null;
  std::string name;                                  // full; of a type without a name, that of its kind
  std::vector<std::size_t> parts;                    // fields, branches or the element, as places in the schema
  std::vector<std::string> names;                    // of fields or symbols
  std::vector<SchemaField> fields;                   // of Record
  std::vector<std::optional<std::string>> defaults;  // of the fields, encoded
  std::vector<std::string> symbols;                  // of Enum
  std::int64_t size = 0;                             // of Fixed, in bytes
  bool days = false;                                 // the number is a date
  std::int64_t per_ms = 1;                           // the number is a time with so many units in a millisecond
  std::optional<int> scale;                          // the bytes are a decimal with so many digits behind the point
  Meaning meaning = Meaning::None;
  const TimeType* time = nullptr;  // of Int and Long
  DecimalType digits{};            // the precision may be above 38
};

std::string_view name_of(AvroType::Kind kind);

/// The first type is that of the whole value. Types may hold themselves.
using AvroSchema = std::vector<AvroType>;

/// `imports` define named types that it uses.
Result<AvroSchema> parse_avro_schema(std::string_view json, std::span<const ImportedSchema> imports = {});

/// Gives the type's full members what only its short ones say.
void complete_from_short_form(AvroType& type);

/// Encodes the value of a string, bytes, fixed or enum that JSON gives as a string of valid UTF-8. Returns false if it is no such value.
bool append_avro_of_string(std::string& out, const AvroType& type, std::string_view text);

template <class Real>
void append_avro_real(std::string& out, Real number) {
  out.append(reinterpret_cast<const char*>(&number), sizeof number);
}

}  // namespace weir
