// Writes records in Avro's binary encoding (avro_reading.hpp), by a given schema or by one that follows from their type. The functions
// throw PermanentFailure on what the schema cannot hold. Pure.
#pragma once

#include <string>

#include <weir/avro/avro_schema.hpp>
#include <weir/record/value_type.hpp>

namespace weir {

/// `name` is that of the outermost record; those within it are named after their fields. A `name_field` is left out.
std::string avro_schema_text(const ValueType& type, const std::string& name, std::string_view name_field = {});

/// Matches the fields once, and throws if their types do not fit. The writer borrows the type, and nothing else.
BodyWriter avro_body_writer(const RegisteredSchema& registered, const ValueType& type, const SchemaOptions& options);

/// For a single value, by the schema that follows from its type.
void append_avro(std::string& out, const ValueType& type, const void* value);

}  // namespace weir
