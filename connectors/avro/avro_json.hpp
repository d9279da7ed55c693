// Translates between Avro's JSON encoding and its binary one, so that only the latter needs a reader and a writer of records. Pure.
//
//   record, map := object        array := array        enum := its symbol        bytes, fixed := a string with a character for each byte
//   union := null | {name of the branch: value}        float, double := number | "NaN" | "Infinity" | "-Infinity"
#pragma once

#include <weir/avro/avro_schema.hpp>
#include <weir/connectors/json_document.hpp>

namespace weir {

/// Returns a fault if the text is not a value of the schema. `document` is only scratch space.
std::optional<BodyFault> append_avro_of_json(std::string& out, const AvroSchema& schema, std::string_view json, JsonDocument& document);

/// `bytes` must be a valid value of the schema.
void append_json_of_avro(std::string& out, const AvroSchema& schema, std::string_view bytes);

}  // namespace weir
