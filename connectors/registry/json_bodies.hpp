// The functions of JSON Schema's SchemaFormat. The manual says which keywords a sink checks.
#pragma once

#include <weir/registry/schema_format.hpp>

namespace weir {

Result<std::unique_ptr<BodyReader>> json_body_reader(const RegisteredSchema& schema, const ValueType& type, const ReadingRules& rules);

/// In draft 7. Objects allow no other members, so that registries let optional fields be added.
std::string json_schema_text(const ValueType& type, const SchemaOptions& options);

BodyWriter json_body_writer(const RegisteredSchema& schema, const ValueType& type, const SchemaOptions& options);

}  // namespace weir
