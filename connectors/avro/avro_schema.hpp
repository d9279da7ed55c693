// Avro's bytes mean nothing without the schema they were written with. This is such a schema, as far as reading needs it. A value.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <weir/base/result.hpp>

namespace weir {

struct AvroType {
  enum class Kind : std::uint8_t { Null, Boolean, Int, Long, Float, Double, Bytes, String, Record, Enum, Array, Map, Fixed, Union };

  Kind kind = Kind::Null;
  std::vector<std::size_t> parts;  // fields, branches or the element, as places in the schema
  std::vector<std::string> names;  // of fields or symbols
  std::int64_t size = 0;           // of Fixed, in bytes
  // From logical types:
  bool days = false;         // the number is a date
  std::int64_t per_ms = 1;   // the number is a time with so many units in a millisecond
  std::optional<int> scale;  // the bytes are a decimal with so many digits behind the point
};

std::string_view name_of(AvroType::Kind kind);

/// The first type is that of the whole value. Types may hold themselves.
using AvroSchema = std::vector<AvroType>;

Result<AvroSchema> parse_avro_schema(std::string_view json);

}  // namespace weir
