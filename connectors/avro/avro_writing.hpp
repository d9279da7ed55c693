// Writes records in Avro's binary encoding (avro_reading.hpp), under a schema that follows from their type. Both functions throw
// PermanentFailure on what Avro cannot hold. Pure.
#pragma once

#include <string>

#include <weir/record/value_type.hpp>

namespace weir {

/// `name` is that of the outermost record; those within it are named after their fields.
std::string avro_schema_text(const ValueType& type, const std::string& name);

void append_avro(std::string& out, const ValueType& type, const void* value);

}  // namespace weir
