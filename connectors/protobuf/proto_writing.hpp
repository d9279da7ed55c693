// Writes records as messages of Protocol Buffers (proto_reading.hpp), by a given schema or by one that follows from their type. The
// functions throw PermanentFailure on what the schema cannot hold.
#pragma once

#include <weir/registry/schema_format.hpp>

namespace weir {

/// In proto3. Fields are numbered in their order, so a record may grow only at its end.
std::string proto_schema_text(const ValueType& type, const SchemaOptions& options);

/// Matches the fields once, and throws if their types do not fit. The writer borrows the type, and nothing else.
BodyWriter proto_writer(const RegisteredSchema& schema, const ValueType& type, const SchemaOptions& options);

}  // namespace weir
