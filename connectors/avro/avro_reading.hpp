// Reads Avro's binary encoding straight into a record. Fields are matched by name; the README has the types. Pure.
//
//   int, long, enum := zigzag varint          bytes, string := size:long byte*        union := branch:long value
//   float, double   := little-endian          record := its fields in order           fixed := byte*
//   array, map      := (count:long item* | -count:long size:long item*)* 0            a map's item begins with a string
#pragma once

#include <weir/avro/avro_schema.hpp>
#include <weir/record/value_type.hpp>

namespace weir {

struct AvroFault {
  std::size_t at = 0;  // bytes
  std::string text;
};

/// What is wrong with the bytes, if anything is. Time and memory are bounded by their size.
std::optional<AvroFault> read_avro(std::string_view bytes, const AvroSchema& schema, const ValueType& type, void* value);

}  // namespace weir
