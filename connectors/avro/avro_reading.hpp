// Reads Avro's binary encoding straight into a record. Fields are matched by name; the manual has the types.
//
//   int, long, enum := zigzag varint          bytes, string := size:long byte*        union := branch:long value
//   float, double   := little-endian          record := its fields in order           fixed := byte*
//   array, map      := (count:long item* | -count:long size:long item*)* 0            a map's item begins with a string
//
// A message's whole value of type bytes has no size, as Confluent's serializers write it.
#pragma once

#include <weir/avro/avro_schema.hpp>
#include <weir/record/value_type.hpp>

namespace weir {

using AvroFault = BodyFault;

/// Time and memory for a body are bounded by its size.
Result<std::unique_ptr<BodyReader>> avro_body_reader(const RegisteredSchema& registered, const ValueType& type, const ReadingRules& rules);

/// For a single value: what is wrong with the bytes, if anything is.
std::optional<AvroFault> read_avro(std::string_view bytes, const AvroSchema& schema, const ValueType& type, void* value);

}  // namespace weir
